import { SimClock } from '@trimaran/common/testing/sim-clock'
import { emptyImage } from '@trimaran/metadata'
import { Journal } from '../../src/journal/journal.ts'

/** Starts an incarnation of node 1 on the journal. */
export function begun(journal = new Journal(), clock = new SimClock()) {
  const lines = []
  const logEvent = (level, phrase, fields) => lines.push({ level, phrase, ...fields })
  const configs = () => ({ image: emptyImage, staticConfig: new Map() })
  journal.begin({ nodeId: 1, clock, logEvent, configs })
  return { journal, clock, lines, emit: journal.emit }
}

export const about = (name, partition) => ({
  nodes: [1],
  topics: [{ name, partitions: [[partition, partition]] }],
})

export const gone = (peer = 2) => ({ kind: 'peer.gone', about: { nodes: [peer] }, facts: {} })

export const moved = group => ({
  kind: 'group.moved',
  about: { group },
  facts: { type: 'classic', members: 1, partition: 4 },
})

export const replicated = (offset, kind, rest = {}) => ({
  v: 1,
  id: `m${offset}.0`,
  time: offset,
  node: 3,
  kind,
  about: {},
  cause: null,
  certainty: 'known',
  by: null,
  facts: {},
  cost: {},
  ...rest,
})

export async function allPages(journal, stream, sinceMs = 0) {
  const pages = []
  let cursor = null
  do {
    const page = await journal.read({ stream, sinceMs, untilMs: Infinity, cursor })
    pages.push(page.events)
    cursor = page.cursor
  } while (cursor !== null)
  return pages
}
