import { setTimeout as sleep } from 'node:timers/promises'
import { errorCodes, errorInfo } from '@trimaran/protocol'
import type { KafkaConnection } from 'trimaran/client'
import { connect, prepareBatch, produce } from './client.ts'
import { untilHealthy, type Cluster } from './cluster.ts'
import { createTopics, deleteTopics, topicsOf, untilAllLed, type LeadersOf } from './many-topics.ts'
import type { Measurement } from './measurement.ts'
import { fillCompileCache } from './own-cluster.ts'
import { busyCores, pidsOf } from './processes.ts'
import { samplesOf } from './sides.ts'
import { inTurns } from './turns.ts'

const usualRounds = 1
const besideRounds = 2
const topicCount = 200
const partitionCount = 10
const recordBytes = 100
/**
 * Each partition gets one record in this time, in a request of its own, as if it had its own
 * producer.
 */
const periodMs = 5_000
const tickMs = 10
/** Kafka handles one request of a connection at a time, and each waits for the followers. */
const connectionsPerBroker = 20
const firstAtOnce = 50
const warmUpMs = 20_000
const durationMs = 15_000
/** Ten seconds of records. A cluster with more in flight cannot sustain the load. */
const underWayMax = topicCount * partitionCount * 2

interface Lane {
  readonly connection: KafkaConnection
  readonly topic: { readonly name: string; readonly topicId: string }
  readonly partition: number
}

export const trickle: Measurement = {
  name: 'trickle',
  title: `${topicCount * partitionCount} partitions with a record every five seconds: CPU time of the nodes`,
  async measure(context) {
    const rounds = context.rounds(usualRounds)
    await fillCompileCache(context)
    const options = { rounds, besideRounds, needsControl: false, needsProcesses: true }
    const turns = await inTurns(context, options, async (cluster, at) => {
      const cores = await measureTrickle(cluster)
      context.progress(`${at}/${rounds}${cluster.label}: ${cores?.toFixed(2) ?? '?'} cores`)
      return cores
    })
    return {
      figures: [
        {
          name: `${(topicCount * partitionCount).toLocaleString('en-US')} partitions, a record every five seconds: CPU cores used`,
          unit: 'cores',
          ...samplesOf(turns, cores => cores),
          must: [],
          ratioMust: { below: 0.7 },
        },
      ],
      settings:
        `Evenly spaced requests with one ${recordBytes} B record each go to ${topicCount} ` +
        `topics of ${partitionCount} partitions (RF 3, acks=all). A round lasts ` +
        `${durationMs / 1000} s after ${warmUpMs / 1000} s of warm-up.${turns.note}`,
    }
  },
}

async function measureTrickle(cluster: Cluster): Promise<number | null> {
  const { addresses } = cluster
  const names = topicsOf(`trickle-${process.pid}`, topicCount)
  await cluster.launch()
  await untilHealthy(addresses)
  await createTopics(addresses, names, partitionCount)
  const lanes = await lanesOf(await untilAllLed(addresses, names))
  await sendFirst(lanes)
  const stop = new AbortController()
  const sending = sendEvenly(lanes, stop.signal)
  try {
    return await Promise.race([sending.then(() => null), coresOf(cluster)])
  } finally {
    stop.abort()
    await sending.catch(() => null)
    for (const connection of new Set(lanes.map(lane => lane.connection))) connection.close()
    // A cleanup error must not mask the measurement's error.
    if (cluster.isLasting) await deleteTopics(addresses, names).catch(() => null)
    await cluster.stop()
  }
}

async function coresOf(cluster: Cluster): Promise<number | null> {
  const pids = pidsOf(await cluster.processes())
  if (pids === null) return null
  await sleep(warmUpMs)
  return busyCores(pids, durationMs)
}

async function lanesOf(leaders: LeadersOf): Promise<readonly Lane[]> {
  const lanes: Lane[] = []
  for (const { address, led } of leaders.values()) {
    const connections = await Promise.all(
      Array.from({ length: connectionsPerBroker }, () => connect(address)),
    )
    for (const [name, { topicId, indexes }] of led)
      for (const partition of indexes) {
        const connection = connections[lanes.length % connectionsPerBroker]
        if (connection !== undefined)
          lanes.push({ connection, topic: { name, topicId }, partition })
      }
  }
  return lanes
}

/**
 * Sends a first record to each partition, so that the creation of log files does not count as the
 * trickle's cost.
 */
async function sendFirst(lanes: readonly Lane[]): Promise<void> {
  const batch = prepareBatch(1, recordBytes)
  const waiting = lanes.values()
  const sendOn = async (): Promise<void> => {
    for (const { connection, topic, partition } of waiting) {
      const errorCode = await produce(connection, topic, partition, batch)
      if (errorCode !== errorCodes.NONE)
        throw new Error(`produce failed: ${errorInfo(errorCode).name}`)
    }
  }
  await Promise.all(Array.from({ length: firstAtOnce }, sendOn))
}

/**
 * Sends at a fixed rate regardless of response times, to avoid coordinated omission. Rejects with
 * the first error.
 */
async function sendEvenly(lanes: readonly Lane[], stop: AbortSignal): Promise<void> {
  const batch = prepareBatch(1, recordBytes)
  const startMs = performance.now()
  let sent = 0
  let underWay = 0
  let failure: Error | null = null
  const send = async ({ connection, topic, partition }: Lane): Promise<void> => {
    underWay++
    try {
      const errorCode = await produce(connection, topic, partition, batch)
      if (errorCode !== errorCodes.NONE)
        throw new Error(`produce failed: ${errorInfo(errorCode).name}`)
    } catch (error) {
      failure ??= error as Error
    }
    underWay--
  }
  while (!stop.aborted) {
    const due = Math.floor(((performance.now() - startMs) / periodMs) * lanes.length)
    for (; sent < due; sent++) {
      const lane = lanes[sent % lanes.length]
      if (lane !== undefined) void send(lane)
    }
    if (failure !== null) throw failure
    if (underWay > underWayMax)
      throw new Error(
        `${underWay} records are unacknowledged: the cluster cannot sustain the produce rate`,
      )
    await sleep(tickMs)
  }
}
