import { setTimeout as sleep } from 'node:timers/promises'
import { connect, createTopic, layoutOf, prepareBatch, produce, untilGiven } from './client.ts'
import { untilHealthy, type Cluster } from './cluster.ts'
import { costIsKept } from './figures.ts'
import { makeTopic, produceTo } from './load.ts'
import type { BenchContext, Measurement } from './measurement.ts'
import { fillCompileCache, ownClusters } from './own-cluster.ts'
import { busyCores, pidsOf, residentMegabytes } from './processes.ts'
import { samplesOf } from './sides.ts'
import { inTurns } from './turns.ts'

const usualRounds = 1
const besideRounds = 2
const idlePartitions = 100
/** The idle time before memory is read. */
const settleMs = 20_000
/** CPU time is counted in 10 ms ticks, of which an idle node uses few. */
const idleMs = 15_000
/** A JVM takes tens of seconds to touch its heap. A longer load could only raise its peak. */
const loadMs = 30_000
const sampleEveryMs = 100

interface Resident {
  readonly idle: number | null
  readonly idleCores: number | null
  readonly busy: number | null
}

/** Measures all three nodes together, so the shared pages of the executable count three times. */
export const memory: Measurement = {
  name: 'memory',
  title: `RSS of three nodes, idle with ${idlePartitions} partitions and under load; idle CPU time`,
  async measure(context) {
    const rounds = context.rounds(usualRounds)
    await fillCompileCache(context, ownClusters(context))
    const options = {
      rounds,
      besideRounds,
      needsControl: true,
      needsProcesses: true,
      hasRelease: true,
    }
    const turns = await inTurns(context, options, async (cluster, at) => {
      const resident = await residentOf(context, cluster)
      const { idle, idleCores, busy } = resident
      context.progress(
        `${at}/${rounds}${cluster.label}: idle ${idle?.toFixed(0) ?? '?'} MB and ${idleCores?.toFixed(4) ?? '?'} cores, under load ${busy?.toFixed(0) ?? '?'} MB`,
      )
      return resident
    })
    return {
      figures: [
        {
          name: `RSS of three nodes, idle, ${idlePartitions} partitions`,
          headline: 'idleMemory',
          unit: 'MB',
          ...samplesOf(turns, ({ idle }) => idle),
          must: [{ of: 'median', below: 300 }],
          ratioMust: { below: 0.27 },
          releaseMust: costIsKept,
        },
        {
          name: 'RSS of three nodes, under load, peak',
          headline: 'busyMemory',
          unit: 'MB',
          ...samplesOf(turns, ({ busy }) => busy),
          must: [{ of: 'median', below: 700 }],
          ratioMust: { below: 0.4 },
          releaseMust: costIsKept,
        },
        {
          name: `CPU cores used by three idle nodes with ${idlePartitions} partitions`,
          unit: 'cores',
          ...samplesOf(turns, ({ idleCores }) => idleCores),
          must: [],
          releaseMust: { below: 0.5 },
        },
      ],
      settings:
        `RSS is summed over three nodes, so the shared executable counts three times. There are ` +
        `${idlePartitions * 3} replicas with one record each. Idle memory is read ` +
        `${settleMs / 1000} s after the last record, and CPU time over the next ` +
        `${idleMs / 1000} s. The peak is sampled every ${sampleEveryMs} ms during ` +
        `${loadMs / 1000} s of producing 1 KiB records at full speed. Kafka's figures depend on ` +
        `its heap size.${turns.note}`,
    }
  },
}

async function residentOf(context: BenchContext, cluster: Cluster): Promise<Resident> {
  await cluster.launch()
  const pids = pidsOf(await cluster.processes())
  try {
    if (pids === null) return { idle: null, idleCores: null, busy: null }
    await fillIdleTopic(cluster)
    await sleep(settleMs)
    const idle = residentMegabytes(pids)
    const idleCores = await busyCores(pids, idleMs)
    return { idle, idleCores, busy: await busyMegabytes(context, cluster, pids) }
  } finally {
    await cluster.stop()
  }
}

async function fillIdleTopic(cluster: Cluster): Promise<void> {
  const name = 'idle'
  await untilHealthy(cluster.addresses)
  const [first] = cluster.addresses
  if (first === undefined) throw new Error('the cluster has no brokers')
  const admin = await connect(first)
  await createTopic(admin, { name, partitions: idlePartitions })
  await untilHealthy(cluster.addresses)
  const layout = await untilGiven('every partition has a leader', () => layoutOf(admin, name))
  admin.close()
  const batch = prepareBatch(1, 100)
  for (const [nodeId, address] of layout.addresses) {
    const connection = await connect(address)
    for (const [partition, leader] of layout.leaders.entries())
      if (leader === nodeId) await produce(connection, layout, partition, batch)
    connection.close()
  }
}

async function busyMegabytes(
  context: BenchContext,
  cluster: Cluster,
  pids: readonly number[],
): Promise<number> {
  const topic = 'busy'
  await makeTopic(cluster.addresses, topic)
  let peak = 0
  const timer = setInterval(() => {
    peak = Math.max(peak, residentMegabytes(pids))
  }, sampleEveryMs)
  context.onEnd(async () => clearInterval(timer))
  try {
    await produceTo(cluster.addresses, topic, {
      recordSizeBytes: 1024,
      batchBytes: 64 * 1024,
      durationMs: loadMs,
    })
  } finally {
    clearInterval(timer)
  }
  return peak
}
