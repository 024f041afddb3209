/** Executes moves between log directories. Brokers queue them, so all are requested at once. */
import { setTimeout as sleep } from 'node:timers/promises'
import type { ClusterClient } from '@trimaran/client'
import { toPartitionName } from '@trimaran/client/partition-name'
import { CliError } from '@trimaran/common/tool'
import {
  distinctNodes,
  type LogDirMove,
  logDirMoveProblem,
  logDirMoveStatus,
  requestLogDirMoves,
} from '../reassignments/log-dir-moves.ts'
import { releaseLogDirThrottle, setLogDirThrottle } from '../reassignments/replication-throttles.ts'
import type { MoveOptions } from './plan-executor.ts'

const pollIntervalMsMin = 50
const pollIntervalMsMax = 1000
/**
 * How long a move may be missing from DescribeLogDirs before it counts as ended. A broker that has
 * just restarted may not list a replica or its move yet.
 */
const missingMsMax = 5000

/**
 * Starts the moves and waits for them. Afterwards removes the throttle of `nodeIds`, including one
 * left by an interrupted run.
 */
export async function executeLogDirMoves(
  client: ClusterClient,
  nodeIds: readonly number[],
  moves: readonly LogDirMove[],
  { throttle, onProgress }: MoveOptions,
): Promise<void> {
  await setLogDirThrottle(client, distinctNodes(moves), throttle)
  try {
    await requestLogDirMoves(client, moves)
    await waitForMoves(client, moves, onProgress)
  } catch (error) {
    // After a connection error, removing the throttle would fail too, so leave it to the next run.
    if (error instanceof CliError) await releaseLogDirThrottle(client, nodeIds)
    throw error
  }
  await releaseLogDirThrottle(client, nodeIds)
}

async function waitForMoves(
  client: ClusterClient,
  moves: readonly LogDirMove[],
  onProgress: MoveOptions['onProgress'],
): Promise<void> {
  const lastSeenMs = new Map(moves.map(move => [move, performance.now()]))
  let doneBytes = 0
  for (let intervalMs = pollIntervalMsMin; lastSeenMs.size > 0;) {
    await sleep(intervalMs)
    intervalMs = Math.min(pollIntervalMsMax, 2 * intervalMs)
    const running = { copiedBytes: 0, totalBytes: 0 }
    const down = new Set<number>()
    for (const status of await logDirMoveStatus(client, [...lastSeenMs.keys()])) {
      const { target, state, location } = status
      if (state === 'unreachable') down.add(target.nodeId)
      if (state === 'moving' || state === 'unreachable') lastSeenMs.set(target, performance.now())
      const { sizeBytes } = location ?? target
      if (state !== 'done' && performance.now() - (lastSeenMs.get(target) ?? 0) < missingMsMax) {
        running.copiedBytes += state === 'moving' ? (location?.copiedBytes ?? 0) : 0
        running.totalBytes += sizeBytes
        continue
      }
      // A replica that was deleted or reassigned to another node counts as moved.
      const problem = logDirMoveProblem(status)
      if (problem !== null)
        throw new CliError(`The move of ${toPartitionName(target)} did not complete. ${problem}`)
      lastSeenMs.delete(target)
      doneBytes += sizeBytes
    }
    onProgress({
      doneCount: moves.length - lastSeenMs.size,
      totalCount: moves.length,
      copiedBytes: doneBytes + running.copiedBytes,
      totalBytes: doneBytes + running.totalBytes,
      down: [...down],
    })
  }
}
