import type { Anomaly } from './anomaly.ts'
import { readsByValue, seenLogs } from './seen-log.ts'
import type { History, PartitionName } from './history.ts'

/** A transaction, or a send or a poll outside of any transaction. */
interface Op {
  readonly name: string
  readonly process: string
  invokedAt: number
  /** Infinity if the operation has not completed. */
  endedAt: number
  readonly writes: { readonly partition: PartitionName; readonly value: number }[]
  readonly reads: number[]
}

type Edges = ReadonlyMap<Op, ReadonlySet<Op>>

/**
 * Adya's anomaly `G1c`: an operation that reads another's write is ordered after it. This order
 * must be acyclic, even when combined with process order (`-process`) or real-time order
 * (`-realtime`).
 */
export function* readCycles(history: History): Generator<Anomaly> {
  if (history.polls.every(({ transaction }) => transaction === undefined)) {
    yield* readsOfTheFuture(history)
    return
  }
  const ops = opsOf(history)
  const wr = readEdges(ops)
  const process = orderEdges(ops, (a, b) => a.process === b.process)
  const realtime = orderEdges(ops, () => true)
  const reported = new Set<Op>()
  for (const [name, edges] of [
    ['G1c', [wr]],
    ['G1c-process', [wr, process]],
    ['G1c-realtime', [wr, realtime]],
  ] as const) {
    for (const cycle of cyclesIn(ops, edges)) {
      // Skip a cycle that was already found with fewer kinds of edges.
      if (cycle.some(op => reported.has(op))) continue
      for (const op of cycle) reported.add(op)
      yield cycleAnomaly(name, cycle)
    }
  }
}

/**
 * If no transaction reads, every cycle contains a read that completed before its write started.
 * Finding those does not need the dependency graph, which would not fit in memory for a long run.
 */
function* readsOfTheFuture(history: History): Generator<Anomaly> {
  const sentAt = new Map<number, number>()
  for (const { values, invokedAt } of history.sends) {
    for (const value of values) sentAt.set(value, invokedAt)
  }
  for (const { partition, records, endedAt, process } of history.polls) {
    for (const { offset, value } of records) {
      if (!((sentAt.get(value) ?? 0) > endedAt)) continue
      yield {
        id: 'T1',
        name: 'G1c-realtime',
        what: `${process} reads ${value} at ${partition}@${offset} before it was sent`,
        partition,
        values: [value],
        offsets: [offset],
      }
    }
  }
}

/**
 * Adya's anomaly `G0`: transactions whose records are interleaved. Kafka allows this, so verdicts
 * do not report it as an anomaly.
 */
export function* writeCycles(history: History): Generator<Anomaly> {
  const ops = opsOf(history)
  const writerOf = new Map<number, Op>()
  for (const op of ops) for (const { value } of op.writes) writerOf.set(value, op)
  const ww = new Map<Op, Set<Op>>()
  for (const log of seenLogs(history).values()) {
    let previous: Op | undefined
    for (const value of log.inOrder()) {
      const writer = writerOf.get(value)
      if (writer === undefined) continue
      if (previous !== undefined && previous !== writer) add(ww, previous, writer)
      previous = writer
    }
  }
  for (const cycle of cyclesIn(ops, [ww])) yield cycleAnomaly('G0', cycle)
}

function cycleAnomaly(name: 'G0' | 'G1c' | 'G1c-process' | 'G1c-realtime', cycle: Op[]): Anomaly {
  const writes = cycle.flatMap(op => op.writes)
  return {
    id: 'T1',
    name,
    what: `${name}: dependency cycle between ${cycle.map(op => op.name).join(', ')}`,
    partition: writes[0]?.partition ?? '',
    values: writes.map(({ value }) => value),
    offsets: [],
  }
}

function opsOf(history: History): Op[] {
  const ops: Op[] = []
  const byTransaction = new Map<number, Op>()
  const make = (name: string, from: Pick<Op, 'process' | 'invokedAt' | 'endedAt'>): Op => {
    const { process, invokedAt, endedAt } = from
    const op: Op = { name, process, invokedAt, endedAt, writes: [], reads: [] }
    ops.push(op)
    return op
  }
  const failed = new Set<number>()
  for (const transaction of history.transactions) {
    const { id, process, status } = transaction
    if (status === 'failed') failed.add(id)
    byTransaction.set(id, make(`transaction ${id} of ${process}`, transaction))
  }
  const opOf = (
    part: Pick<Op, 'process' | 'invokedAt' | 'endedAt'> & { readonly transaction?: number },
    what: string,
  ): Op => {
    const known = part.transaction === undefined ? undefined : byTransaction.get(part.transaction)
    return known ?? make(`${what} of ${part.process}`, part)
  }
  const read = readsByValue(history)
  for (const send of history.sends) {
    // Skip sends that failed or whose transaction aborted. A send with an unknown outcome counts
    // only if one of its records was read.
    if (send.status === 'failed' || failed.has(send.transaction ?? -1)) continue
    if (send.status !== 'acked' && !send.values.some(value => read.has(value))) continue
    const { partition } = send
    opOf(send, 'a send').writes.push(...send.values.map(value => ({ partition, value })))
  }
  for (const poll of history.polls) {
    if (failed.has(poll.transaction ?? -1)) continue
    opOf(poll, 'a poll').reads.push(...poll.records.map(({ value }) => value))
  }
  return ops
}

function readEdges(ops: readonly Op[]): Edges {
  const writerOf = new Map<number, Op>()
  for (const op of ops) for (const { value } of op.writes) writerOf.set(value, op)
  const edges = new Map<Op, Set<Op>>()
  for (const reader of ops) {
    for (const value of reader.reads) {
      const writer = writerOf.get(value)
      if (writer !== undefined && writer !== reader) add(edges, writer, reader)
    }
  }
  return edges
}

/**
 * Returns edges from each operation to the operations that started after it completed. The order is
 * transitive, so only edges from the immediate predecessors are needed.
 */
function orderEdges(ops: readonly Op[], concerns: (a: Op, b: Op) => boolean): Edges {
  const edges = new Map<Op, Set<Op>>()
  const marks = ops.flatMap(op => [
    { at: op.invokedAt, op, isEnd: false },
    { at: op.endedAt, op, isEnd: true },
  ])
  // On ties, sort starts first: an operation that ends just as another starts does not precede it.
  marks.sort((a, b) => a.at - b.at || Number(a.isEnd) - Number(b.isEnd))
  const frontier = new Set<Op>()
  const before = new Map<Op, Op[]>()
  for (const { op, isEnd } of marks) {
    if (isEnd) {
      for (const previous of before.get(op) ?? []) frontier.delete(previous)
      frontier.add(op)
      continue
    }
    const predecessors = [...frontier].filter(previous => concerns(previous, op))
    before.set(op, predecessors)
    for (const previous of predecessors) add(edges, previous, op)
  }
  return edges
}

function add(edges: Map<Op, Set<Op>>, from: Op, to: Op): void {
  const known = edges.get(from)
  if (known) known.add(to)
  else edges.set(from, new Set([to]))
}

interface Visit {
  readonly op: Op
  readonly next: Iterator<Op>
}

/**
 * Yields the strongly connected components with more than one operation (iterative Tarjan's
 * algorithm).
 */
function* cyclesIn(ops: readonly Op[], edges: readonly Edges[]): Generator<Op[]> {
  const index = new Map<Op, number>()
  const low = new Map<Op, number>()
  const stack: Op[] = []
  const onStack = new Set<Op>()
  function* from(op: Op): Generator<Op> {
    for (const some of edges) yield* some.get(op) ?? []
  }
  const visits: Visit[] = []
  const enter = (op: Op): void => {
    index.set(op, index.size)
    low.set(op, index.size - 1)
    stack.push(op)
    onStack.add(op)
    visits.push({ op, next: from(op) })
  }
  const lower = (op: Op, to: number): void => {
    low.set(op, Math.min(low.get(op) ?? to, to))
  }
  for (const start of ops) {
    if (index.has(start)) continue
    enter(start)
    for (let visit = visits.at(-1); visit !== undefined; visit = visits.at(-1)) {
      const { op, next } = visit
      const step = next.next()
      if (step.done !== true) {
        const to = step.value
        if (!index.has(to)) enter(to)
        else if (onStack.has(to)) lower(op, index.get(to) as number)
        continue
      }
      visits.pop()
      const parent = visits.at(-1)?.op
      if (parent !== undefined) lower(parent, low.get(op) as number)
      if (low.get(op) !== index.get(op)) continue
      const component = stack.splice(stack.indexOf(op))
      for (const one of component) onStack.delete(one)
      if (component.length > 1) yield component
    }
  }
}
