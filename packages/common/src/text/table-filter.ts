/**
 * The filter of the console's tables, and the labels that both the page and the filter need. The
 * web console bundles this module, so it must not import Node.
 */

type Texts = readonly (string | null | undefined)[]

const searchable = (texts: Texts): string => ` ${texts.join(' ')}`.toLowerCase()

/**
 * Returns a test for a row: each word of `search` must be a part of one of its names, or begin a
 * word of one of its labels. Many rows share a label, so a search for a name such as `sum` must not
 * match the label `consumer`.
 */
export function tableFilter(search: string): (names: Texts, labels?: Texts) => boolean {
  const words = search.toLowerCase().match(/\S+/g)
  if (words === null) return () => true
  return (names, labels = []) => {
    const [nameText, labelText] = [searchable(names), searchable(labels)]
    return words.every(word => nameText.includes(word) || labelText.includes(` ${word}`))
  }
}

/** Marks a stored ACL, user or quota whose name cannot match what it appears to name. */
export const mistakeLabel = (reason: string | null | undefined): string | null =>
  reason ? `Unlikely to match: ${reason}.` : null

/** The labels of a group's lag status, without the figures that the page adds to some. */
export const lagStatusLabels = {
  overtaken: 'deleted before consumption',
  stuck: 'Stalled',
  held: 'Blocked by open transaction',
  catchesUp: 'Catching up',
  fallsBehind: 'Lag increasing',
  staysBehind: 'Lag steady',
  keepsUp: 'Keeping up',
  rebalancing: 'Rebalancing',
  notReady: 'Topics not ready',
  behind: 'Lagging; no trend yet',
  noCommits: 'Not committing',
  idle: 'No active consumers',
  noOffsets: 'No visible offsets',
  denied: 'Requires DESCRIBE on the group',
  unknown: 'Node not responding',
} as const

const transactionStateLabels: Readonly<Record<string, string>> = {
  Empty: 'Not started',
  Ongoing: 'Open',
  CompleteCommit: 'Committed',
  CompleteAbort: 'Aborted',
  PrepareCommit: 'Committing',
  PrepareAbort: 'Aborting',
  PrepareEpochFence: 'Fencing',
}

export const transactionStateLabel = (state: string): string =>
  transactionStateLabels[state] ?? state
