import { formatTimeAgo, bold, dim, printJson, printLine, table } from '@trimaran/terminal/output'
import { withClient } from '@trimaran/terminal/with-client'
import type { ClientCommandOptions } from '../program/options.ts'
import { describeQuorum } from '@trimaran/admin/quorum'

export async function status(options: ClientCommandOptions): Promise<void> {
  await withClient(options, async client => {
    const quorum = await describeQuorum(client)
    const { clusterId } = await client.metadata([])
    const { leaderId, leaderEpoch, highWatermark } = quorum
    const leaderEnd = quorum.voters.find(({ id }) => id === leaderId)?.logEndOffset ?? highWatermark
    const replicas = [
      ...quorum.voters.map(each => ({ ...each, role: each.id === leaderId ? 'leader' : 'voter' })),
      ...quorum.observers.map(each => ({ ...each, role: 'observer' })),
    ].map(({ id, role, directoryId, logEndOffset, ...times }) => ({
      id,
      role,
      directoryId,
      logEndOffset,
      lag: logEndOffset < 0 ? null : Math.max(0, leaderEnd - logEndOffset),
      lastFetchTimestampMs: times.lastFetchTimestampMs,
      lastCaughtUpTimestampMs: times.lastCaughtUpTimestampMs,
    }))
    if (options.json === true) {
      printJson({ clusterId, leaderId, leaderEpoch, highWatermark, replicas })
      return
    }
    const nowMs = Date.now()
    printLine(
      `${bold(`leader ${leaderId}`)}, epoch ${leaderEpoch}, high watermark ${highWatermark} ${dim(`(cluster ${clusterId})`)}`,
    )
    printLine(
      table(
        ['NODE', 'ROLE', 'DIRECTORY', 'LOG END', 'LAG', 'LAST FETCH', 'CAUGHT UP'],
        replicas.map(replica => [
          replica.id,
          replica.role,
          replica.directoryId,
          replica.logEndOffset < 0 ? '-' : replica.logEndOffset,
          replica.lag ?? '-',
          replica.role === 'leader' ? '-' : formatTimeAgo(replica.lastFetchTimestampMs, nowMs),
          replica.role === 'leader' ? '-' : formatTimeAgo(replica.lastCaughtUpTimestampMs, nowMs),
        ]),
      ),
    )
  })
}
