/** Decides whether a new value of a topic config may delete records that the old one keeps. */

/** A negative value means that there is no limit. */
const limitOf = (value: string): number => (Number(value) < 0 ? Infinity : Number(value))
const lowersLimit = (before: string, after: string): boolean => limitOf(after) < limitOf(before)

const addsPolicy = (before: string, after: string): boolean =>
  ['compact', 'delete'].some(policy => after.includes(policy) && !before.includes(policy))

const isTrue = (value: string): boolean => value.trim().toLowerCase() === 'true'

const rules = new Map([
  ['cleanup.policy', addsPolicy],
  ['retention.ms', lowersLimit],
  ['retention.bytes', lowersLimit],
  ['remote.storage.enable', (before, after) => isTrue(before) && !isTrue(after)],
])

export const affectsRetention = (key: string): boolean => rules.has(key)

/** A value that is not known counts as a risk. */
export function mayDeleteRecords(key: string, before?: string, after?: string): boolean {
  const rule = rules.get(key)
  return rule !== undefined && (before === undefined || after === undefined || rule(before, after))
}
