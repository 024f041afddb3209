import { setTimeout as sleep } from 'node:timers/promises'
import { must } from '@trimaran/common'
import { errorCodes } from '@trimaran/protocol'
import {
  brokersOf,
  createTopic,
  layoutOf,
  prepareBatch,
  produce,
  untilGiven,
  withConnection,
} from './client.ts'
import { untilHealthy, type Cluster } from './cluster.ts'
import type { Figure } from './figures.ts'
import type { Measurement } from './measurement.ts'
import { processesAt } from './processes.ts'
import { samplesOf } from './sides.ts'
import { inTurns } from './turns.ts'

const turnOptions = { besideRounds: 2, needsControl: true, needsProcesses: true }
const usualRounds = 5
/** Produce for this long before pausing a node, plus up to one Kafka heartbeat interval. */
const steadyMs = 2_000
const kafkaHeartbeatMs = 2_000

const roles = {
  follower: 'a follower goes silent → its partitions acknowledge again',
  controller: 'the same if it is the active controller',
}
type Role = keyof typeof roles

/**
 * Measures failover when a node becomes unresponsive. No connection breaks, so the others must
 * detect it by timeout.
 */
export const silentPartition: Measurement = {
  name: 'silent-partition',
  title: 'SIGSTOP of a follower, and of the active controller → next acked record',
  isOnDemand: true,
  async measure(context) {
    const options = { ...turnOptions, rounds: context.rounds(usualRounds) }
    const turns = await inTurns(context, options, async (cluster, at) => {
      await cluster.launch()
      const follower = await silence(cluster, 'follower', at)
      const controller = await silence(cluster, 'controller', at)
      await cluster.stop()
      context.progress(
        `${at}/${options.rounds}${cluster.label}: follower ${follower?.toFixed(0)} ms, controller ${controller?.toFixed(0)} ms`,
      )
      return { follower, controller }
    })
    const figure = (role: Role): Figure => ({
      name: roles[role],
      unit: 'ms',
      ...samplesOf(turns, round => round[role]),
      must: [{ of: 'max', below: 3_000 }],
      ratioMust: { below: 0.4 },
    })
    return {
      figures: [figure('follower'), figure('controller')],
      settings: `a client writes one record after another with acks=all (RF 3, min.insync.replicas 2); a node that follows the partition gets SIGSTOP, and the time runs until the next record is acknowledged. Each round has a new cluster with default time-outs.${turns.note}`,
    }
  },
}

/** Returns how long a producer waits, or null if the node's process cannot be found. */
async function silence(cluster: Cluster, role: Role, round: number): Promise<number | null> {
  const controller = await untilHealthy(cluster.addresses)
  const brokers = await brokersOf(cluster.addresses)
  const [leader = -1, follower = -1] = [...brokers.keys()].filter(id => id !== controller)
  const addressOf = (id: number) => [must(brokers.get(id), 'the cluster must have three brokers')]
  const processes = await processesAt(addressOf(role === 'follower' ? follower : controller))
  const [pid] = 'pids' in processes ? processes.pids : []
  if (pid === undefined) return null
  return withConnection(addressOf(leader), async connection => {
    const name = `silent-${role}`
    await createTopic(connection, { name, replicas: [leader, follower, controller] })
    const topic = await untilGiven(`${name} is in sync`, () =>
      layoutOf(connection, name, { inSync: true }),
    )
    const batch = prepareBatch(1, 100)
    const write = (): Promise<true> =>
      untilGiven('a record is acknowledged', async () =>
        (await produce(connection, topic, 0, batch)) === errorCodes.NONE ? true : null,
      )
    await write()
    const untilMs = performance.now() + steadyMs + ((round * 733) % kafkaHeartbeatMs)
    while (performance.now() < untilMs) await write()
    process.kill(pid, 'SIGSTOP')
    try {
      const stoppedMs = performance.now()
      // A signal takes a moment, in which the node could still copy a record.
      await sleep(50)
      await write()
      return performance.now() - stoppedMs
    } finally {
      process.kill(pid, 'SIGCONT')
    }
  })
}
