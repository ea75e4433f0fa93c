// Reads the objects of YAML and JSON files and folders, each with the place it came from.
import { readdirSync, statSync } from 'node:fs';
import path from 'node:path';
import { withoutNulls } from '../../../api/withoutNulls.js';
import { CliError } from '../../bpci/cliError.js';
import { inputName } from '../../readInput.js';
import { yamlDocuments, type Reading } from '../yamlInput.js';

export interface Manifest {
  file: string;
  apiVersion: string;
  kind: string;
  metadata: { name: string; namespace?: string; labels?: Record<string, string>; annotations?: Record<string, string> };
  spec?: unknown;
}

const isObject = (value: unknown): value is Record<string, unknown> => typeof value === 'object' && value !== null && !Array.isArray(value);
const isTextMap = (value: unknown) => value === undefined || (isObject(value) && Object.values(value).every((item) => typeof item === 'string'));

/** With those of its folders, except hidden ones. */
function filesOf(flag: string, given: string): string[] {
  if (statSync(given, { throwIfNoEntry: false })?.isDirectory() !== true) return [given];
  const files = readdirSync(given, { recursive: true, withFileTypes: true })
    .filter((entry) => !entry.isDirectory() && /\.(ya?ml|json)$/.test(entry.name))
    .map(({ parentPath, name }) => path.relative(given, path.join(parentPath, name)))
    .filter((file) => !file.split(path.sep).some((part) => part.startsWith('.')));
  if (files.length === 0) throw new CliError(`${flag} ${given}: holds no YAML or JSON file`);
  return files.toSorted().map((file) => path.join(given, file));
}

/** Other projects have kinds of the same names. `group` is '' for Kubernetes' core, and one without an apiVersion counts for any. */
export const isKind = ({ apiVersion, kind }: Pick<Manifest, 'apiVersion' | 'kind'>, group: string, name: string): boolean =>
  kind === name && (apiVersion === '' || (apiVersion.split('/').at(-2) ?? '') === group);

/** What people test instead of what is applied, and how they get at that. */
const KUSTOMIZATION = 'is built by kustomize; test what it builds: kubectl kustomize FOLDER | kubectl enc test -';
const NO_OBJECT = 'holds something that is no Kubernetes object, for it has no kind; of a Helm chart, test what it renders: helm template CHART | kubectl enc test -';

/** The objects of a list, which need not say their kind: a PodList holds Pods. */
const itemsOf = ({ apiVersion, kind, items }: Record<string, unknown>): unknown[] | undefined =>
  Array.isArray(items) && String(kind).endsWith('List') ? items.map((item: unknown) => (isObject(item) && kind !== 'List' ? { apiVersion, kind: String(kind).slice(0, -'List'.length), ...item } : item)) : undefined;

function manifestOf(file: string, value: unknown): Manifest[] {
  if (!isObject(value) || typeof value.kind !== 'string') throw new CliError(`${file}: ${NO_OBJECT}`);
  const { kind, metadata } = value;
  const items = kind === 'List' ? (itemsOf(value) ?? []) : itemsOf(value);
  if (items) return items.flatMap((item) => manifestOf(file, item));
  const apiVersion = String(value.apiVersion ?? '');
  if (isKind({ apiVersion, kind }, 'kustomize.config.k8s.io', 'Kustomization')) throw new CliError(`${file}: ${KUSTOMIZATION}`);
  if (!isObject(metadata) || (typeof metadata.name !== 'string' && typeof metadata.generateName !== 'string')) throw new CliError(`${file}: a ${kind} has no metadata.name that is a text; put numbers, y, n and their like into quotes`);
  mustHaveTextLabels(`${file}: ${kind} ${String(metadata.name)}`, metadata);
  const name = (metadata.name ?? `${String(metadata.generateName)}*`) as string;
  return [{ ...value, file, apiVersion, kind, metadata: { ...metadata, name } }];
}

/** Throws CliError that begins with `of`. */
export function mustHaveTextLabels(of: string, { labels, annotations }: { labels?: unknown; annotations?: unknown }): void {
  if (!isTextMap(labels) || !isTextMap(annotations)) throw new CliError(`${of}: labels and annotations are maps from text to text; put numbers and true into quotes`);
}

/** '-' is standard input. Throws CliError naming the file and what is wrong with it. */
export function readManifests(flag: string, given: readonly string[], reading: Reading = {}): Manifest[] {
  return given.flatMap((one) => filesOf(flag, one)).flatMap((file) => yamlDocuments(flag, file, reading).flatMap(({ value }) => manifestOf(inputName(file), withoutNulls(value))));
}
