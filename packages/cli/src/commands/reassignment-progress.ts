/** Formats the reassignment plan and progress for `rebalance` and `cluster remove`. */
import type { ClusterClient } from '@trimaran/client'
import type { Layout } from '@trimaran/admin/balance/layout'
import {
  executePlan,
  type MoveOptions,
  type MoveProgress,
} from '@trimaran/admin/balance/plan-executor'
import { addedReplicas, bytesToCopy, type PlannedMove } from '@trimaran/admin/balance/planner'
import { toPartitionName } from '@trimaran/client/partition-name'
import { formatNodes } from '@trimaran/common/format'
import { formatCount } from '@trimaran/common/tool'
import { formatApproximateDuration, formatSize } from '@trimaran/diagnostics/format'
import { printNotice, table } from '@trimaran/terminal/output'
import { ProgressLine } from './progress-line.ts'

export interface ThrottleOptions {
  readonly throttle: number
  readonly unthrottled?: boolean
}

export interface BrokerLoad {
  replicas: number
  leaders: number
  bytes: number
}

/**
 * After this long without progress, the progress line says that the replicas are not catching up.
 */
const stallTimeoutMs = 60_000
const signalExitCodes = { SIGINT: 130, SIGTERM: 143 } as const

/** Summarizes a plan. The JSON form is also valid input for `reassign --file`. */
export function planReport({ brokers, partitions }: Layout, moves: readonly PlannedMove[]) {
  const emptyLoad = (): BrokerLoad => ({ replicas: 0, leaders: 0, bytes: 0 })
  const loads = new Map(brokers.map(({ id }) => [id, { before: emptyLoad(), after: emptyLoad() }]))
  const targets = new Map(moves.map(move => [toPartitionName(move), move.replicas]))
  const add = (when: 'before' | 'after', replicas: readonly number[], bytes: number): void => {
    for (const id of replicas) {
      const load = loads.get(id)?.[when] ?? emptyLoad()
      load.replicas++
      load.leaders += Number(id === replicas[0])
      load.bytes += bytes
    }
  }
  for (const each of partitions) {
    add('before', each.from, each.sizeBytes)
    add('after', targets.get(toPartitionName(each)) ?? each.replicas, each.sizeBytes)
  }
  return {
    version: 1,
    bytesToCopy: bytesToCopy(moves),
    brokers: brokers.map(({ id, rack, isUp, isCordoned }) => {
      const { before = emptyLoad(), after = emptyLoad() } = loads.get(id) ?? {}
      return { id, rack, isUp, isCordoned, before, after }
    }),
    partitions: moves,
  }
}

export function planText(report: ReturnType<typeof planReport>, options: ThrottleOptions): string {
  const rows = report.brokers.map(({ id, rack, isUp, isCordoned, before, after }) => {
    const change = (key: keyof BrokerLoad, text: (amount: number) => string = String): string =>
      before[key] === after[key] ? text(before[key]) : `${text(before[key])} → ${text(after[key])}`
    const state = isCordoned ? 'cordoned' : isUp ? '' : 'down'
    return [
      id,
      rack ?? '-',
      change('replicas'),
      change('leaders'),
      change('bytes', formatSize),
      state,
    ]
  })
  const loads = table(['NODE', 'RACK', 'REPLICAS', 'LEADERS', 'SIZE', ''], rows)
  const moves = report.partitions
  if (moves.length === 0) return loads
  const newReplicas = moves.reduce((sum, move) => sum + addedReplicas(move).length, 0)
  const rate = options.unthrottled ? '' : `, at up to ${formatSize(options.throttle)}/s per node`
  const copying =
    newReplicas === 0
      ? 'nothing to copy'
      : `${formatCount(newReplicas, 'replica')} with ${formatSize(report.bytesToCopy)} to copy${rate}`
  return `${loads}\n\n${formatCount(moves.length, 'partition')} to reassign: ${copying}.`
}

export const reassignWithProgress = (
  client: ClusterClient,
  moves: readonly PlannedMove[],
  options: ThrottleOptions,
  rules: Pick<MoveOptions, 'keepsReplicationFactor'> = {},
): Promise<void> =>
  withProgress(options, moveOptions => executePlan(client, moves, { ...moveOptions, ...rules }))

/** Progress is one updating line in a terminal, and otherwise a line every ten seconds. */
export async function withProgress(
  { throttle, unthrottled }: ThrottleOptions,
  execute: (options: MoveOptions) => Promise<void>,
): Promise<void> {
  const describe = progressFormatter(performance.now())
  const line = new ProgressLine()
  const onProgress = (progress: MoveProgress): void =>
    line.update(describe(progress, performance.now()))
  for (const signal of Object.keys(signalExitCodes)) process.once(signal, exitOnSignal)
  try {
    await execute({ throttle: unthrottled ? null : throttle, onProgress })
  } finally {
    for (const signal of Object.keys(signalExitCodes)) process.off(signal, exitOnSignal)
    line.clear()
  }
}

function exitOnSignal(signal: keyof typeof signalExitCodes): void {
  printNotice(
    '\nReassignments in progress continue, with their throttle. Rerun the command to finish, or add --cancel to cancel them.',
  )
  process.exit(signalExitCodes[signal])
}

/** Returns a progress formatter that tracks earlier updates to estimate the remaining time. */
export function progressFormatter(
  startMs: number,
): (progress: MoveProgress, nowMs: number) => string {
  let initialRemainingBytes: number | undefined
  let lastProgress = { remainingBytes: Infinity, doneCount: 0, atMs: startMs }
  return ({ doneCount, totalCount, copiedBytes, totalBytes, down }, nowMs) => {
    const remainingBytes = totalBytes - copiedBytes
    initialRemainingBytes ??= remainingBytes
    if (remainingBytes < lastProgress.remainingBytes || doneCount > lastProgress.doneCount)
      lastProgress = { remainingBytes, doneCount, atMs: nowMs }
    const done = `${doneCount.toLocaleString('en-US')} of ${formatCount(totalCount, 'partition')}`
    if (down.length > 0) return `${done} · waiting for ${formatNodes(down)} to come back`
    if (nowMs - lastProgress.atMs > stallTimeoutMs)
      return `${done} · not catching up; try a higher --throttle, or see trimaran why`
    const bytes = `${done} · ${formatSize(copiedBytes)} of ${formatSize(totalBytes)}`
    if (remainingBytes === 0 || remainingBytes >= initialRemainingBytes) return bytes
    return `${bytes} · about ${formatApproximateDuration((remainingBytes * (nowMs - startMs)) / (initialRemainingBytes - remainingBytes))} left`
  }
}
