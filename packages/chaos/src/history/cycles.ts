/**
 * Checks a history (the recorded client operations of a test run) for dependency cycles between
 * transactions.
 */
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
    yield* readsBeforeWrites(history)
    return
  }
  const ops = collectOperations(history)
  const writeReadEdges = readEdges(ops)
  const process = orderEdges(ops, (a, b) => a.process === b.process)
  const realtime = orderEdges(ops, () => true)
  const reported = new Set<Op>()
  for (const [name, edges] of [
    ['G1c', [writeReadEdges]],
    ['G1c-process', [writeReadEdges, process]],
    ['G1c-realtime', [writeReadEdges, realtime]],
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
 * Yields the reads that completed before their record was sent. If no poll belongs to a
 * transaction, every cycle contains such a read, so the dependency graph is not needed. That graph
 * would not fit in memory for a long run.
 */
function* readsBeforeWrites(history: History): Generator<Anomaly> {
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
  const ops = collectOperations(history)
  const writerByValue = new Map<number, Op>()
  for (const op of ops) for (const { value } of op.writes) writerByValue.set(value, op)
  const writeWriteEdges = new Map<Op, Set<Op>>()
  for (const log of seenLogs(history).values()) {
    let previous: Op | undefined
    for (const value of log.inOrder()) {
      const writer = writerByValue.get(value)
      if (writer === undefined) continue
      if (previous !== undefined && previous !== writer) addEdge(writeWriteEdges, previous, writer)
      previous = writer
    }
  }
  for (const cycle of cyclesIn(ops, [writeWriteEdges])) yield cycleAnomaly('G0', cycle)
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

function collectOperations(history: History): Op[] {
  const ops: Op[] = []
  const byTransaction = new Map<number, Op>()
  const createOp = (name: string, from: Pick<Op, 'process' | 'invokedAt' | 'endedAt'>): Op => {
    const { process, invokedAt, endedAt } = from
    const op: Op = { name, process, invokedAt, endedAt, writes: [], reads: [] }
    ops.push(op)
    return op
  }
  const failed = new Set<number>()
  for (const transaction of history.transactions) {
    const { id, process, status } = transaction
    if (status === 'failed') failed.add(id)
    byTransaction.set(id, createOp(`transaction ${id} of ${process}`, transaction))
  }
  const findOrCreateOp = (
    request: Pick<Op, 'process' | 'invokedAt' | 'endedAt'> & { readonly transaction?: number },
    description: string,
  ): Op => {
    const transactionOp =
      request.transaction === undefined ? undefined : byTransaction.get(request.transaction)
    return transactionOp ?? createOp(`${description} of ${request.process}`, request)
  }
  const read = readsByValue(history)
  for (const send of history.sends) {
    // Skip sends that failed or whose transaction aborted. A send with an unknown outcome counts
    // only if one of its records was read.
    if (send.status === 'failed' || failed.has(send.transaction ?? -1)) continue
    if (send.status !== 'acked' && !send.values.some(value => read.has(value))) continue
    const { partition } = send
    findOrCreateOp(send, 'a send').writes.push(...send.values.map(value => ({ partition, value })))
  }
  for (const poll of history.polls) {
    if (failed.has(poll.transaction ?? -1)) continue
    findOrCreateOp(poll, 'a poll').reads.push(...poll.records.map(({ value }) => value))
  }
  return ops
}

function readEdges(ops: readonly Op[]): Edges {
  const writerByValue = new Map<number, Op>()
  for (const op of ops) for (const { value } of op.writes) writerByValue.set(value, op)
  const edges = new Map<Op, Set<Op>>()
  for (const reader of ops) {
    for (const value of reader.reads) {
      const writer = writerByValue.get(value)
      if (writer !== undefined && writer !== reader) addEdge(edges, writer, reader)
    }
  }
  return edges
}

/**
 * Returns edges from each operation to the operations that started after it completed. The order is
 * transitive, so only edges from the immediate predecessors are needed.
 */
function orderEdges(ops: readonly Op[], isOrdered: (a: Op, b: Op) => boolean): Edges {
  const edges = new Map<Op, Set<Op>>()
  const endpoints = ops.flatMap(op => [
    { at: op.invokedAt, op, isEnd: false },
    { at: op.endedAt, op, isEnd: true },
  ])
  // On ties, sort starts first: an operation that ends just as another starts does not precede it.
  endpoints.sort((a, b) => a.at - b.at || Number(a.isEnd) - Number(b.isEnd))
  const frontier = new Set<Op>()
  const before = new Map<Op, Op[]>()
  for (const { op, isEnd } of endpoints) {
    if (isEnd) {
      for (const previous of before.get(op) ?? []) frontier.delete(previous)
      frontier.add(op)
      continue
    }
    const predecessors = [...frontier].filter(previous => isOrdered(previous, op))
    before.set(op, predecessors)
    for (const previous of predecessors) addEdge(edges, previous, op)
  }
  return edges
}

function addEdge(edges: Map<Op, Set<Op>>, from: Op, to: Op): void {
  const successors = edges.get(from)
  if (successors) successors.add(to)
  else edges.set(from, new Set([to]))
}

interface SearchFrame {
  readonly op: Op
  readonly next: Iterator<Op>
}

/**
 * Yields the strongly connected components with more than one operation (iterative Tarjan's
 * algorithm).
 */
function* cyclesIn(ops: readonly Op[], edges: readonly Edges[]): Generator<Op[]> {
  const index = new Map<Op, number>()
  const lowLinks = new Map<Op, number>()
  const stack: Op[] = []
  const onStack = new Set<Op>()
  function* from(op: Op): Generator<Op> {
    for (const edgeMap of edges) yield* edgeMap.get(op) ?? []
  }
  const frames: SearchFrame[] = []
  const enter = (op: Op): void => {
    index.set(op, index.size)
    lowLinks.set(op, index.size - 1)
    stack.push(op)
    onStack.add(op)
    frames.push({ op, next: from(op) })
  }
  const updateLowLink = (op: Op, to: number): void => {
    lowLinks.set(op, Math.min(lowLinks.get(op) ?? to, to))
  }
  for (const start of ops) {
    if (index.has(start)) continue
    enter(start)
    for (let frame = frames.at(-1); frame !== undefined; frame = frames.at(-1)) {
      const { op, next } = frame
      const step = next.next()
      if (step.done !== true) {
        const to = step.value
        if (!index.has(to)) enter(to)
        else if (onStack.has(to)) updateLowLink(op, index.get(to) as number)
        continue
      }
      frames.pop()
      const parent = frames.at(-1)?.op
      if (parent !== undefined) updateLowLink(parent, lowLinks.get(op) as number)
      if (lowLinks.get(op) !== index.get(op)) continue
      const component = stack.splice(stack.indexOf(op))
      for (const member of component) onStack.delete(member)
      if (component.length > 1) yield component
    }
  }
}
