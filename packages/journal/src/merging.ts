/**
 * Rules for merging repeats of a local event into one, so that a flapping link or an unstable group
 * cannot flood the journal.
 */
import { isShortStall } from './stalls.ts'
import type { About, ClusterEvent, Cost, EventKind, PartitionRange } from '@trimaran/common'

export interface MergeRule {
  /** Events with the same key are repeats of each other. */
  readonly key: string
  /**
   * This many repeats per window are recorded as separate events. Further repeats are merged into
   * the last of them.
   */
  readonly separateCount: number
  readonly windowMs: number
}

const minuteMs = 60_000
const defaultRule = { separateCount: 5, windowMs: minuteMs }
/** One cause may affect thousands of partitions, which are merged into one event per topic. */
const mergeAll = { separateCount: 1, windowMs: minuteMs }
/** A long window, because an overloaded object store may keep failing and recovering for days. */
const flapping = { separateCount: 3, windowMs: 60 * minuteMs }

const rules: { readonly [Kind in EventKind]?: Omit<MergeRule, 'key'> } = {
  'node.internalError': { separateCount: 1, windowMs: 10 * minuteMs },
  'log.truncated': mergeAll,
  'replica.damaged': mergeAll,
  'replica.readable': mergeAll,
  'replica.moved': mergeAll,
  'replica.moveFailed': mergeAll,
  'replica.reset': mergeAll,
  'replica.salvaged': mergeAll,
  'replica.slow': flapping,
  'replica.recovered': flapping,
  'segments.deleted': { separateCount: 1, windowMs: 60 * minuteMs },
  'tier.failing': flapping,
  'tier.recovered': flapping,
}

/** These facts are summed. All others are taken from the last repeat. */
const summedFacts = ['segments', 'bytes', 'records', 'acknowledgedRecords'] as const

export function mergeRuleFor({ kind, about, facts, cause }: ClusterEvent): MergeRule {
  const rule = rules[kind]
  const { reason, state, operation, place, logDirectory, sourceDirectory } = facts as Record<
    string,
    unknown
  >
  const subject: unknown[] = [
    about.nodes,
    about.topics?.[0]?.name,
    about.group,
    about.transactionalId,
  ]
  if (logDirectory !== undefined) subject.push(logDirectory, sourceDirectory)
  if (operation !== undefined) subject.push(operation)
  if (place !== undefined) subject.push(place)
  if (kind === 'node.stalled') subject.push(facts.job, isShortStall({ kind, facts }))
  const key = JSON.stringify([kind, subject, reason, state, rule === undefined ? null : cause])
  return { key, ...(rule ?? defaultRule) }
}

/**
 * The most partition ranges in a merged event. Each repeat rewrites the whole event, so thousands
 * of scattered partitions are split into several events.
 */
const rangesMax = 64

export const canAbsorbRepeats = ({ about }: ClusterEvent): boolean =>
  (about.topics?.[0]?.partitions?.length ?? 0) < rangesMax

/** Merges `later` into `earlier`, which keeps its id, time and cause. */
export function mergeEvents(
  earlier: ClusterEvent,
  later: ClusterEvent,
  isRepeat: boolean,
): ClusterEvent {
  const before = earlier.facts as Readonly<Record<string, unknown>>
  const facts: Record<string, unknown> = { ...later.facts }
  for (const name of summedFacts) {
    const [a, b] = [before[name], name in facts ? facts[name] : 0]
    if (typeof a === 'number' && typeof b === 'number') facts[name] = a + b
  }
  return {
    ...earlier,
    about: mergeSubjects(earlier.about, later.about),
    facts,
    cost: sumCosts(earlier.cost, later.cost),
    // The wall clock may have been set back, and readers take the line with the latest time.
    lastTime: Math.max(later.time, earlier.lastTime ?? earlier.time),
    ...(isRepeat && { count: (earlier.count ?? 1) + 1 }),
  } as ClusterEvent
}

function sumCosts(a: Cost, b: Cost): Cost {
  const sum: Record<string, number> = { ...a }
  for (const [name, value] of Object.entries(b)) sum[name] = (sum[name] ?? 0) + value
  return sum
}

function mergeSubjects(a: About, b: About): About {
  if (a.topics === undefined || b.topics === undefined) return a
  const byName = new Map(a.topics.map(topic => [topic.name, topic]))
  for (const topic of b.topics) {
    const { name, partitions = [] } = topic
    const existing = byName.get(name)?.partitions
    byName.set(
      name,
      existing === undefined ? topic : { name, partitions: union(existing, partitions) },
    )
  }
  return { ...a, topics: [...byName.values()] }
}

function union(a: readonly PartitionRange[], b: readonly PartitionRange[]): PartitionRange[] {
  const ranges: PartitionRange[] = []
  for (const range of [...a, ...b].sort((x, y) => x[0] - y[0])) {
    const last = ranges.at(-1)
    if (last === undefined || range[0] > last[1] + 1) ranges.push(range)
    else ranges[ranges.length - 1] = [last[0], Math.max(last[1], range[1])]
  }
  return ranges
}
