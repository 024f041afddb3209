/** Quotes the text as a single POSIX shell argument. */
export const shellWord = (text: string): string =>
  /^[\w.,:/=-]+$/.test(text) ? text : `'${text.replaceAll("'", `'\\''`)}'`
