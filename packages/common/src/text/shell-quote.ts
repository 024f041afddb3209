/** Quotes the text as a single POSIX shell argument. */
export const shellQuote = (text: string): string =>
  /^[\w.,:/=-]+$/.test(text) ? text : `'${text.replaceAll("'", `'\\''`)}'`
