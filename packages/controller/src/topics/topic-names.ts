/** A partition's file names are `<topic>-<number>.<suffix>`, which must fit in 255 bytes. */
const lengthMax = 249

/** Returns Kafka's error message for an invalid topic name, or null if it is valid. */
export function topicNameError(name: string): string | null {
  // A program in the same process may call this without type checks.
  if (typeof name !== 'string') return `Topic name is invalid: ${String(name)} is not a string`
  if (name === '') return 'Topic name is invalid: the empty string is not allowed'
  if (name === '.' || name === '..') return `Topic name is invalid: '${name}' is not allowed`
  if (name.length > lengthMax) {
    return `Topic name is invalid: the length of '${name}' is longer than the max allowed length ${lengthMax}`
  }
  if (/^[a-zA-Z0-9._-]+$/.test(name)) return null
  return (
    `Topic name is invalid: '${name}' contains one or more characters other than ASCII ` +
    `alphanumerics, '.', '_' and '-'`
  )
}
