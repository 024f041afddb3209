/** What `rebalance` and `cluster remove` show of a plan and of its progress. */
import type { ClusterClient } from '@trimaran/client'
import type { Layout } from '@trimaran/admin/balance/layout'
import { carryOut, type MoveProgress } from '@trimaran/admin/balance/mover'
import { addedBy, bytesToCopy, type PlannedMove } from '@trimaran/admin/balance/planner'
import { nameOf } from '@trimaran/client/partition-name'
import { count } from '@trimaran/common/tool'
import { roughly, sizeText } from '@trimaran/diagnostics/words'
import { printNotice, table } from '@trimaran/terminal/output'

export interface ThrottleOptions {
  readonly throttle: number
  readonly unthrottled?: boolean
}

interface Share {
  replicas: number
  leaders: number
  bytes: number
}

const logEveryMs = 10_000
const stalledMs = 60_000
const signals = { SIGINT: 130, SIGTERM: 143 } as const

/** Describes a plan. As JSON it is a file for `reassign --file`, too. */
export function reportOf({ brokers, partitions }: Layout, moves: readonly PlannedMove[]) {
  const none = (): Share => ({ replicas: 0, leaders: 0, bytes: 0 })
  const shares = new Map(brokers.map(({ id }) => [id, { before: none(), after: none() }]))
  const targets = new Map(moves.map(move => [nameOf(move), move.replicas]))
  const add = (when: 'before' | 'after', replicas: readonly number[], bytes: number): void => {
    for (const id of replicas) {
      const share = shares.get(id)?.[when] ?? none()
      share.replicas++
      share.leaders += Number(id === replicas[0])
      share.bytes += bytes
    }
  }
  for (const each of partitions) {
    add('before', each.from, each.sizeBytes)
    add('after', targets.get(nameOf(each)) ?? each.replicas, each.sizeBytes)
  }
  return {
    version: 1,
    bytesToCopy: bytesToCopy(moves),
    brokers: brokers.map(({ id, rack, isUp, isCordoned }) => {
      const { before = none(), after = none() } = shares.get(id) ?? {}
      return { id, rack, isUp, isCordoned, before, after }
    }),
    partitions: moves,
  }
}

export function planText(report: ReturnType<typeof reportOf>, options: ThrottleOptions): string {
  const rows = report.brokers.map(({ id, rack, isUp, isCordoned, before, after }) => {
    const change = (key: keyof Share, text: (amount: number) => string = String): string =>
      before[key] === after[key] ? text(before[key]) : `${text(before[key])} → ${text(after[key])}`
    const note = isCordoned ? 'cordoned' : isUp ? '' : 'down'
    return [id, rack ?? '-', change('replicas'), change('leaders'), change('bytes', sizeText), note]
  })
  const shares = table(['NODE', 'RACK', 'REPLICAS', 'LEADS', 'SIZE', ''], rows)
  const moves = report.partitions
  if (moves.length === 0) return shares
  const copies = moves.reduce((sum, move) => sum + addedBy(move).length, 0)
  const rate = options.unthrottled ? '' : `, at up to ${sizeText(options.throttle)}/s a node`
  const copying =
    copies === 0
      ? 'nothing to copy'
      : `${count(copies, 'replica')} with ${sizeText(report.bytesToCopy)} to copy${rate}`
  return `${shares}\n\n${count(moves.length, 'partition')} to change: ${copying}.`
}

/** Moves the partitions, with one line that changes in a terminal, and a line every ten seconds in a log. */
export async function moveShowingProgress(
  client: ClusterClient,
  moves: readonly PlannedMove[],
  { throttle, unthrottled }: ThrottleOptions,
): Promise<void> {
  const isLive = process.stderr.isTTY === true
  const describe = progressTexts(performance.now())
  let loggedMs = performance.now()
  const draw = (text: string): void => {
    if (isLive)
      process.stderr.write(`\r\u001b[K${text.slice(0, (process.stderr.columns || 80) - 1)}`)
  }
  const onProgress = (progress: MoveProgress): void => {
    const text = describe(progress, performance.now())
    draw(text)
    if (isLive || performance.now() - loggedMs < logEveryMs) return
    loggedMs = performance.now()
    printNotice(text)
  }
  for (const signal of Object.keys(signals)) process.once(signal, leave)
  try {
    await carryOut(client, moves, { throttle: unthrottled ? null : throttle, onProgress })
  } finally {
    for (const signal of Object.keys(signals)) process.off(signal, leave)
    draw('')
  }
}

function leave(signal: keyof typeof signals): void {
  printNotice(
    '\nThe moves that have begun go on, with their throttle. Give the same command again to finish, or with --cancel to call it off.',
  )
  process.exit(signals[signal])
}

/** Returns a function that puts each progress into words. It remembers the earlier ones, for the time that is left. */
export function progressTexts(startMs: number): (progress: MoveProgress, nowMs: number) => string {
  let firstLeft: number | undefined
  let best = { left: Infinity, doneCount: 0, atMs: startMs }
  return ({ doneCount, totalCount, copiedBytes, totalBytes, down }, nowMs) => {
    const left = totalBytes - copiedBytes
    firstLeft ??= left
    if (left < best.left || doneCount > best.doneCount) best = { left, doneCount, atMs: nowMs }
    const done = `${doneCount.toLocaleString('en-US')} of ${count(totalCount, 'partition')}`
    if (down.length > 0) return `${done} · waiting for node ${down.join(', ')} to come back`
    if (nowMs - best.atMs > stalledMs)
      return `${done} · not catching up; try a higher --throttle, or see trimaran why`
    const bytes = `${done} · ${sizeText(copiedBytes)} of ${sizeText(totalBytes)}`
    if (left === 0 || left >= firstLeft) return bytes
    return `${bytes} · about ${roughly((left * (nowMs - startMs)) / (firstLeft - left))} left`
  }
}
