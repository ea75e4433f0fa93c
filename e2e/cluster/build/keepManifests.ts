// Keeps YAML files of a tool's own module next to its binary, as one file: they are of the pinned version, and the module's cache may go.
import { readFileSync, renameSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { moduleSource } from './moduleSource.js';
import { toolOf, type Tool } from './tools.js';

/** For the path of a binary whose tool has `manifests`. */
export const manifestsOf = (binary: string): string => path.join(path.dirname(binary), toolOf(path.basename(binary))!.manifests!.keptAs);

/** The file goes into `into`. */
export async function keepManifests(tool: Tool, into: string): Promise<void> {
  const { manifests } = tool;
  if (!manifests) return;
  const source = await moduleSource(tool);
  const documents = manifests.files.map((file) => readFileSync(path.join(source, manifests.under, `${file}.yaml`), 'utf8').trim());
  const unfinished = path.join(into, `.${manifests.keptAs}.${process.pid}`);
  writeFileSync(unfinished, `${documents.join('\n---\n')}\n`);
  renameSync(unfinished, path.join(into, manifests.keptAs));
}
