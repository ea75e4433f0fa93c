// Text that anybody may have written cannot begin a line of its own in a table or a log.

const BREAKS = /[\p{Cc}\p{Zl}\p{Zp}]+/gu;
/** More than an indentation: with these it would reach the edge of a terminal, which then begins the line. U+2800 is Braille's blank. */
const PADDING = /[\p{Zs}\u2800]{5,}/gu;

export const oneLine = (text: string): string => text.replaceAll(BREAKS, ' ').replaceAll(PADDING, ' ');
