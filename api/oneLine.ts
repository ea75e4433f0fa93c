// Text that anybody may have written cannot begin a line of its own in a table or a log.

export const oneLine = (text: string): string => text.replaceAll(/[\p{Cc}\p{Zl}\p{Zp}]+/gu, ' ');
