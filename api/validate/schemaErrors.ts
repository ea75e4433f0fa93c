// Checks an object against its CRD's schema without an API server: types, enums, patterns, bounds and unknown members.
import { Ajv, type ErrorObject, type ValidateFunction } from 'ajv';
import addFormats from 'ajv-formats';
import type { FieldError } from '../fieldError.js';
import { specSchemas } from '../generated/schemas.js';
import type { Kind } from '../labels.js';

/** Gives the check of a kind, compiled when it is first asked for. */
function checks(allErrors: boolean): (kind: Kind) => ValidateFunction {
  let ajv: Ajv | undefined;
  const compiled = new Map<Kind, ValidateFunction>();
  return (kind) => {
    ajv ??= addFormats.default(new Ajv({ allErrors, verbose: true, strict: false }), ['date-time', 'uuid']);
    return compiled.get(kind) ?? compiled.set(kind, ajv.compile(specSchemas[kind])).get(kind)!;
  };
}
const CHECKS = { all: checks(true), first: checks(false) };

const dotted = (pointer: string) =>
  pointer
    .split('/')
    .slice(1)
    .map((part) => part.replaceAll('~1', '/').replaceAll('~0', '~'))
    .map((part) => (/^\d+$/.test(part) ? `[${part}]` : `.${part}`))
    .join('');

const HEX_DIGITS = /^\^\(?\[0-9a-f\]\{(\d+)\}(?:\)\?)?\$$/;
/** Of the patterns that are used most; the others are shown as they are. */
const IN_WORDS: Readonly<Record<string, string>> = {
  '^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$': 'use lower-case letters and digits, with "-" and "." between them',
  '^[a-z0-9]([a-z0-9-]*[a-z0-9])?$': 'use lower-case letters and digits, with "-" between them',
  '^[0-9]{1,9}(\\.[0-9]{1,6})? BPI$': 'write it as 10 BPI or 0.5 BPI',
  '^[A-Z][A-Z0-9-]{1,31}$': 'write it as GDPR or PCI-DSS',
  '^([01][0-9]|2[0-3]):[0-5][0-9]$': 'write it as 08:30, which is in UTC',
  '^(100|[1-9]?[0-9])%$': 'write it as 2, without quotes, or as 25%',
};
function patternCure(pattern: string): string {
  const digits = HEX_DIGITS.exec(pattern)?.[1];
  return digits === undefined ? (IN_WORDS[pattern] ?? `write it as ${pattern}`) : `give ${digits} hex digits, in lower case`;
}

const TYPES: Readonly<Record<string, string>> = { array: 'a list, as [a, b]', boolean: 'true or false', integer: 'a whole number', 'integer,string': 'a whole number or a percentage', object: 'a map', string: 'a text; put numbers, true and false into quotes' };

const CURES: Readonly<Record<string, (error: ErrorObject) => string>> = {
  required: ({ params }) => `add ${String(params.missingProperty)}`,
  additionalProperties: ({ params }) => `remove ${String(params.additionalProperty)}, or correct its spelling`,
  enum: ({ params }) => `use one of ${(params.allowedValues as unknown[]).join(', ')}`,
  pattern: ({ params }) => patternCure(String(params.pattern)),
  format: ({ params }) => (params.format === 'date-time' ? 'write it as 2026-01-31T00:00:00Z' : `write it as a ${String(params.format)}`),
  type: ({ params }) => `give ${TYPES[String(params.type)] ?? String(params.type)}`,
};
/** Of minLength, maxItems and their like: all others have a cure of their own. */
function limitCure({ keyword, params }: ErrorObject): string {
  const unit = !keyword.endsWith('Length') ? '' : params.limit === 1 ? ' character' : ' characters';
  return `give at ${keyword.startsWith('min') ? 'least' : 'most'} ${String(params.limit)}${unit}`;
}

/** After the value, which is "nothing" where one is required. */
const MESSAGES: Readonly<Record<string, string>> = {
  additionalProperties: 'is not a field', required: 'is given', pattern: 'has the wrong form', type: 'has the wrong type', enum: 'is not one of its values',
  maxLength: 'is too long', minLength: 'is too short', maximum: 'is too large', minimum: 'is too small',
  maxItems: 'has too many items', minItems: 'has too few items', maxProperties: 'has too many entries', minProperties: 'has too few entries',
};

function toFieldError(error: ErrorObject): FieldError {
  const path = `spec${dotted(error.instancePath)}`;
  const member = (error.params.missingProperty ?? error.params.additionalProperty) as string | undefined;
  return {
    path: member === undefined ? path : `${path}.${member}`,
    value:
      error.keyword === 'required'
        ? undefined
        : error.keyword === 'additionalProperties'
          ? (error.data as Record<string, unknown>)[member!]
          : error.data,
    message: MESSAGES[error.keyword] ?? error.message ?? error.keyword,
    cure: (CURES[error.keyword] ?? limitCure)(error),
  };
}

/** Empty when the spec has the shape that crds/ asks for; its defaults need not be filled in. Of what a stranger sent, ask for the 'first': each character can be another error. */
export function schemaErrors(kind: Kind, object: { spec?: unknown }, which: keyof typeof CHECKS = 'all'): FieldError[] {
  if (object.spec === undefined) return [{ path: 'spec', value: undefined, message: MESSAGES.required!, cure: `add the ${kind}'s spec` }];
  const check = CHECKS[which](kind);
  return check(object.spec) ? [] : check.errors!.map(toFieldError);
}
