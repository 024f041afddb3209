/** Produces for long enough to reach writeback and segment rolls, which can stall a node. */
import { statfsSync } from 'node:fs'
import { setTimeout as sleep } from 'node:timers/promises'
import { apis } from '@trimaran/protocol'
import { type Address, withConnection } from './client.ts'
import { measureByteRate, toRecords } from './load-client.ts'
import { bulkProduce } from './loads.ts'
import { addresses, type Load, runRound, warmUp } from './rounds.ts'
import type { WorkloadRun } from './runner.ts'

const durationsMs = { full: 60_000, smoke: 1_000 }
/** Three replicas of one minute at 300 MB/s. Retention would add deletions to the workload. */
const diskBytesMax = 54e9
const freeSpaceShareMax = 0.8
/** A stall is understated by up to this interval. A shorter one would take CPU from the nodes. */
const probeIntervalMs = 20
const probe = { clientSoftwareName: 'trimaran-bench', clientSoftwareVersion: '1' }

/** ApiVersions needs no disk and no other node, so it shows how long a node was unresponsive. */
const slowestResponseMs = (address: Address, stopped: AbortSignal): Promise<number> =>
  withConnection([address], async connection => {
    let slowestMs = 0
    while (!stopped.aborted) {
      const sentMs = performance.now()
      await connection.request(apis.apiVersions, probe, durationsMs.full)
      slowestMs = Math.max(slowestMs, performance.now() - sentMs)
      await sleep(probeIntervalMs)
    }
    return slowestMs
  })

const probedProduce: Load = async round => {
  const { bavail, bsize } = statfsSync(round.run.testbed.directory)
  const diskBytes = Math.min(diskBytesMax, bavail * bsize * freeSpaceShareMax)
  const records = toRecords(diskBytes / addresses(round).length)
  const probing = new AbortController()
  const startMs = performance.now()
  const [sample, ...stalls] = await Promise.all([
    measureByteRate(round, { mode: 'produce', clients: 3, records }).finally(() => probing.abort()),
    ...addresses(round).map(address => slowestResponseMs(address, probing.signal)),
  ])
  if (performance.now() - startMs < round.durationMs)
    round.run.log(`  warning: ${round.side} reached the disk limit, so its round ended early`)
  return { ...sample, stall: Math.max(...stalls) }
}

export async function longProduce(run: WorkloadRun): Promise<void> {
  const { testbed } = run
  await testbed.use('replicated')
  await warmUp(run, bulkProduce, 0)
  const durationMs = durationsMs[run.isSmoke ? 'smoke' : 'full']
  await run.interleave(async side => {
    const sample = await runRound({ run, side, durationMs }, probedProduce)
    // Keep the file system's work for the deleted files out of the next round.
    testbed.startWriteback()
    await testbed.untilWrittenBack()
    return sample
  })
}
