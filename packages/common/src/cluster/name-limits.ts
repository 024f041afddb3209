/** Names up to this length, which include all valid topic names, count toward no request limit. */
export const ordinaryNameLengthMax = 255

/**
 * V8 hashes only the length of a string above 16,383 characters, so a Map or Set of such keys takes
 * quadratic time. This length leaves room for a prefix, and exceeds every ID that a coordinator
 * stores. Do not keep a longer name as a key beyond its request.
 */
export const keyLengthMax = 11_000

/** Shortens a name that an error message quotes for each of many elements. */
export const abbreviateName = (name: string): string =>
  name.length > ordinaryNameLengthMax ? `${name.slice(0, 40).toWellFormed()}…` : name
