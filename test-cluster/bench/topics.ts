import { setTimeout as sleep } from 'node:timers/promises'
import type { Address } from './client.ts'
import { untilHealthy, type Cluster } from './cluster.ts'
import { createTopics, deleteTopics, topicsOf, untilAllLed } from './many-topics.ts'
import type { Measurement } from './measurement.ts'
import { fillCompileCache } from './own-cluster.ts'
import { busyCores, pidsOf, residentMegabytes } from './processes.ts'
import { samplesOf } from './sides.ts'
import { inTurns } from './turns.ts'
import { warmUpMetadata } from './warm-up.ts'

const usualRounds = 1
const besideRounds = 2
const topicCount = 1_000
const partitionCount = 10
/** The pause before the idle time, in which nodes clear away what the creation has left behind. */
const settleMs = 10_000
const idleMs = 10_000

interface Taken {
  readonly createdMs: number
  readonly ledMs: number
  readonly idleCores: number | null
  readonly megabytes: number | null
}

export const topics: Measurement = {
  name: 'topics',
  title: `${topicCount} topics of ${partitionCount} partitions: created, all leaders ready, and what they cost idle`,
  async measure(context) {
    const rounds = context.rounds(usualRounds)
    await fillCompileCache(context)
    const options = { rounds, besideRounds, needsControl: false, needsProcesses: true }
    const turns = await inTurns(context, options, async (cluster, at) => {
      const taken = await measureTopics(cluster)
      context.progress(
        `${at}/${rounds}${cluster.label}: created ${Math.round(taken.createdMs)} ms, leaders ready ${Math.round(taken.ledMs)} ms, idle ${taken.idleCores?.toFixed(3) ?? '?'} cores, ${taken.megabytes?.toFixed(0) ?? '?'} MB`,
      )
      return taken
    })
    const group = `${topicCount.toLocaleString('en-US')} topics × ${partitionCount} partitions`
    return {
      figures: [
        {
          group,
          name: 'created',
          unit: 'ms',
          ...samplesOf(turns, each => each.createdMs),
          must: [],
        },
        {
          group,
          name: 'all leaders ready',
          unit: 'ms',
          ...samplesOf(turns, each => each.ledMs),
          must: [],
          ratioMust: { below: 0.7 },
        },
        {
          group,
          name: 'processors busy while idle',
          headline: 'idleCores',
          unit: 'cores',
          ...samplesOf(turns, each => each.idleCores),
          must: [],
          ratioMust: { below: 0.1 },
        },
        {
          group,
          name: 'RSS of three nodes',
          unit: 'MB',
          ...samplesOf(turns, each => each.megabytes),
          must: [],
        },
      ],
      settings:
        `After a warm-up of 100 topics, sequential requests create 100 topics each (RF 3). ` +
        `Creation ends with the last response. Leaders are ready when ListOffsets succeeds for ` +
        `every partition. Idle CPU time is measured ${settleMs / 1000} s later, for ` +
        `${idleMs / 1000} s. Kafka's JVMs have only just started, and its time until all ` +
        `leaders are ready varies tenfold between runs.${turns.note}`,
    }
  },
}

async function measureTopics(cluster: Cluster): Promise<Taken> {
  const { addresses } = cluster
  const names = topicsOf(`topics-${process.pid}`, topicCount)
  const made: string[] = []
  try {
    await cluster.launch()
    await untilHealthy(addresses)
    made.push(...(await warmUpMetadata(addresses)))
    await untilHealthy(addresses)
    const { createdMs, ledMs } = await createAll(addresses, names)
    made.push(...names)
    await sleep(settleMs)
    const pids = pidsOf(await cluster.processes())
    const idleCores = pids === null ? null : await busyCores(pids, idleMs)
    return {
      createdMs,
      ledMs,
      idleCores,
      megabytes: pids === null ? null : residentMegabytes(pids),
    }
  } finally {
    // A cleanup error must not mask the measurement's error.
    if (cluster.isLasting) await deleteTopics(addresses, made).catch(() => null)
    await cluster.stop()
  }
}

async function createAll(
  addresses: readonly Address[],
  names: readonly string[],
): Promise<Pick<Taken, 'createdMs' | 'ledMs'>> {
  const startMs = performance.now()
  await createTopics(addresses, names, partitionCount)
  const createdMs = performance.now() - startMs
  await untilAllLed(addresses, names)
  return { createdMs, ledMs: performance.now() - startMs }
}
