// What is sent to the API server, as text.

/** What YAML refuses, or takes for a line break (YAML 1.1, 5.1 and 5.4); an escaped half of a surrogate pair; an escaped backslash, after which no escape begins. */
const NOT_YAML = /[\x7f-\x9f\u2028\u2029\ufeff\ufffe\uffff]|\\ud[89a-f][\da-f]{2}|\\\\/g;

const escaped = (found: string): string => (found === '\\\\' ? found : `\\u${found.length > 1 ? 'fffd' : found.charCodeAt(0).toString(16).padStart(4, '0')}`);

/** JSON. Server-side apply reads it as YAML, where one character of a tenant's could fail the operator's write for ever. */
export function bodyText(body: unknown, type: string | undefined): string {
  const json = JSON.stringify(body);
  return type === 'application/apply-patch+yaml' ? json.replace(NOT_YAML, escaped) : json;
}
