import type { electLeader } from '../../../../packages/controller/src/partitions/partition-state-machine.ts'
import type { ReplicaLog } from '../../../../packages/controller/src/partitions/replica-reports.ts'
import {
  type Bounds,
  commonLength,
  type Disk,
  diskKey,
  type Outage,
  outages,
  range,
} from './histories.ts'

/**
 * Groups histories by what the controller sees. A leader is provably safe if it discards no
 * committed record in any history of the group, so the expected result never comes from the rule.
 */

export const modelBounds: readonly Bounds[] = [
  { offsets: 3, epochs: 3, checkpoints: 1 },
  { offsets: 2, epochs: 3, checkpoints: 3 },
]

const ids = [0, 1, 2]

/** A replica's report, or null if it is down. Equal reports are one object, with one `number`. */
type Report = { readonly number: number; readonly text: string; readonly copy: ReplicaLog } | null

export interface Group {
  readonly reports: readonly Report[]
  readonly inDoubtCount: number
  /** Bit masks of the leaders that discard a committed record in some history. */
  unsafe: number
  unsafeUndetectably: number
}

const reportsByText = new Map<string, Report>()

function reportOf(disk: Disk, logStartOffset: number, highWatermark: number): Report {
  const log = disk.log.slice(logStartOffset).padStart(disk.log.length, '_')
  const text = `${diskKey({ ...disk, log })} hw ${highWatermark}`
  const epochStarts = range(logStartOffset, log.length - 1)
    .filter(offset => log[offset] !== log[offset - 1])
    .map(startOffset => ({ epoch: Number(log[startOffset]), startOffset }))
  const copy = {
    latestEpoch: epochStarts.at(-1)?.epoch ?? -1,
    logStartOffset,
    logEndOffset: log.length,
    highWatermark,
    previousEndOffset: disk.formerEnd,
    isKnownEmpty: disk.isKnownEmpty,
    hasLostSyncedRecords: false,
    isCorrupt: false,
    gaps: null,
    epochStarts,
  }
  if (!reportsByText.has(text))
    reportsByText.set(text, { number: reportsByText.size + 1, text, copy })
  return reportsByText.get(text)
}

const reportsByDisk = new Map<string, Report[]>()

/** The high watermark may be arbitrarily old, and any prefix below it may have been deleted. */
function possibleReports(disk: Disk, committedEnd: number): Report[] {
  const key = `${diskKey(disk)} ${committedEnd}`
  if (!reportsByDisk.has(key)) {
    const reports = range(0, committedEnd).flatMap(highWatermark =>
      range(0, highWatermark).map(start => reportOf(disk, start, highWatermark)),
    )
    reportsByDisk.set(key, [null, ...reports])
  }
  return reportsByDisk.get(key)
}

/**
 * The model's one exemption. If a replica in doubt has records and no trace of a loss, a record
 * that no inventory remembers is indistinguishable from one that was never written. Protecting it
 * on an out-of-sync replica that is down would make every recovery wait for every replica.
 */
function detectableEnd({ disks, inDoubtCount }: Outage): number {
  const inDoubt = disks.slice(0, inDoubtCount)
  if (!inDoubt.some(({ log, formerEnd }) => log !== '' && formerEnd === 0)) return Infinity
  return Math.max(...inDoubt.map(({ formerEnd }) => formerEnd))
}

/** `committedEnds` says how many committed records each disk has, including deleted ones. */
function addHistory(group: Group, committedEnds: readonly number[], detectable: number): void {
  const startOf = (id: number): number => group.reports[id]?.copy.logStartOffset ?? 0
  let deletedEnd = 0
  for (let id = 0; id < group.inDoubtCount; id++) deletedEnd = Math.max(deletedEnd, startOf(id))
  for (const holder of ids) {
    const report = group.reports[holder]
    const end = committedEnds[holder]
    if (end <= Math.max(deletedEnd, startOf(holder))) continue
    const isExempt = report === null && holder >= group.inDoubtCount
    for (const leader of ids) {
      if (committedEnds[leader] >= end) continue
      if (isExempt && committedEnds[leader] >= detectable) group.unsafeUndetectably |= 1 << leader
      else group.unsafe |= 1 << leader
    }
  }
}

const checkpointCount = (report: Report): number => (report?.copy.highWatermark ? 1 : 0)

function enumerate(bounds: Bounds): { groups: Group[]; historyCount: number } {
  const groups = new Map<number, Group>()
  let historyCount = 0
  for (const outage of outages(bounds)) {
    const { disks, committed, inDoubtCount } = outage
    const ends = disks.map(({ log }) => commonLength(log, committed))
    const detectable = detectableEnd(outage)
    const [first, second, third] = ids.map(id => possibleReports(disks[id], ends[id]))
    const add = (a: Report, b: Report, c: Report): void => {
      if (checkpointCount(a) + checkpointCount(b) + checkpointCount(c) > bounds.checkpoints) return
      const reports = [a, b, c]
      const key = reports.reduce((sum, each) => sum * 10_007 + (each?.number ?? 0), inDoubtCount)
      const group = groups.get(key) ?? { reports, inDoubtCount, unsafe: 0, unsafeUndetectably: 0 }
      groups.set(key, group)
      addHistory(group, ends, detectable)
      historyCount++
    }
    for (const a of first) for (const b of second) for (const c of third) add(a, b, c)
  }
  return { groups: [...groups.values()], historyCount }
}

/** At the model's bounds a replica that is down cannot be ahead, which no real report proves. */
const isAtBounds = ({ reports }: Group, { offsets, epochs }: Bounds): boolean =>
  reports.includes(null) &&
  reports.some(each => each?.copy.logEndOffset === offsets || each?.copy.latestEpoch === epochs - 1)

const describe = ({ reports, inDoubtCount }: Group): string =>
  reports
    .map((each, id) => `${id < inDoubtCount ? 'in doubt' : 'out of sync'}: ${each?.text ?? 'down'}`)
    .join(' | ')

export function check(elect: typeof electLeader, bounds: Bounds) {
  const { groups, historyCount } = enumerate(bounds)
  const unsafe: string[] = []
  const stuck: string[] = []
  let exemptCount = 0
  for (const group of groups) {
    const { reports, inDoubtCount } = group
    const isActive = (id: number): boolean => reports[id] !== null
    const reportedLog = (id: number): ReplicaLog | null => reports[id]?.copy ?? null
    const isSafe = (id: number): boolean => isActive(id) && (group.unsafe & (1 << id)) === 0
    // The assignment order breaks ties, so each pair of replicas is tried in both orders.
    const leaders = [ids, ids.toReversed()].flatMap(replicas => {
      const partition = { replicas, isr: [0], lastKnownElr: ids.slice(0, inDoubtCount), leader: -1 }
      const election = elect(partition, { isActive, reportedLog, unclean: false, preferred: false })
      return election.kind === 'elected' ? [election.leader] : []
    })
    if (!leaders.every(isSafe)) unsafe.push(`${describe(group)} -> ${leaders.join()}`)
    else if (leaders.some(id => group.unsafeUndetectably & (1 << id))) exemptCount++
    if (leaders.length < 2 && ids.some(isSafe) && !isAtBounds(group, bounds))
      stuck.push(`${describe(group)} -> ${ids.filter(isSafe).join()} is safe`)
  }
  return { historyCount, groupCount: groups.length, exemptCount, unsafe, stuck }
}
