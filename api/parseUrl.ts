/** Undefined for what is no URL. Not by `URL.canParse`: in Node 20 and 22 that misreads letters such as ö once it is optimised, after some thousand calls. */
export function parseUrl(text: string): URL | undefined {
  try {
    return new URL(text);
  } catch {
    return undefined;
  }
}

export const isHttpUrl = (text: string): boolean => /^https?:$/.test(parseUrl(text)?.protocol ?? '');
