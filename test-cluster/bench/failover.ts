import { setTimeout as sleep } from 'node:timers/promises'
import { errorCodes } from '@trimaran/protocol'
import type { KafkaConnection } from 'trimaran/client'
import {
  brokersOf,
  connect,
  createTopic,
  layoutOf,
  prepareBatch,
  produce,
  retryPauseMs,
  type Address,
} from './client.ts'
import { untilHealthy, type Cluster } from './cluster.ts'
import { costIsKept } from './figures.ts'
import type { BenchContext, Measurement } from './measurement.ts'
import { ownClusters } from './own-cluster.ts'
import { inRunningTurns } from './running.ts'
import { samplesOf, type Turns } from './sides.ts'
import { noteOf } from './turns.ts'

/** Rounds vary by a factor of three, so comparing medians between releases needs many. */
const usualRounds = 25
/** Kafka gets fewer rounds, since each waits for a 9 s session timeout and a JVM start. */
const besideRounds = 2
/** A failover that takes longer counts as failed. */
const patienceMs = 60_000
/** Produce for at least this long before the kill, so that requests are in flight. */
const steadyMs = 300

type Brokers = ReadonlyMap<number, Address>

/**
 * Kills the worst node to lose: it leads the quorum, is the active controller and leads the
 * partition.
 */
export const failover: Measurement = {
  name: 'failover',
  title: 'kill -9 of the partition leader that is also the active controller → next acked record',
  async measure(context) {
    const rounds = context.rounds(usualRounds)
    const { besideCluster } = context
    const own = await measureClusters(context, ownClusters(context), rounds)
    const beside =
      besideCluster?.isControlled === true
        ? await measureClusters(context, [besideCluster], Math.min(rounds, besideRounds))
        : {}
    const needs = { needsControl: true, needsProcesses: false }
    return {
      figures: [
        {
          name: 'kill -9 of leader and active controller → next acked record',
          headline: 'failover',
          unit: 'ms',
          ...samplesOf({ ...own, ...beside }, tookMs => tookMs),
          must: [
            { of: 'median', below: 300 },
            { of: 'max', below: 1000 },
          ],
          ratioMust: { below: 0.06 },
          releaseMust: costIsKept,
        },
      ],
      settings:
        `One node leads both the quorum and the partition, while a client produces ` +
        `synchronously (acks=all, RF 3, min.insync.replicas=2). The time runs from SIGKILL to ` +
        `the first acknowledgement from another node. The client refreshes metadata every ` +
        `${retryPauseMs} ms; Kafka's client defaults add up to 100 ms. Trimaran detects the ` +
        `closed connections, whereas Kafka waits for the broker session to ` +
        `expire.${noteOf(besideCluster, needs)}`,
    }
  },
}

/** All clusters run at the same time, so they must be cheap while idle. */
async function measureClusters(
  context: BenchContext,
  clusters: readonly Cluster[],
  rounds: number,
): Promise<Turns<number>> {
  for (const cluster of clusters) await cluster.launch()
  return inRunningTurns(clusters, rounds, async (cluster, at) => {
    const { target, tookMs } = await failOver(cluster, at)
    context.progress(`${at}/${rounds}${cluster.label}: node ${target}, ${Math.round(tookMs)} ms`)
    if (at < rounds) {
      await cluster.restart(target)
      await untilHealthy(cluster.addresses)
    } else await cluster.stop()
    return tookMs
  })
}

async function failOver(
  cluster: Cluster,
  round: number,
): Promise<{ readonly target: number; readonly tookMs: number }> {
  const target = await untilHealthy(cluster.addresses)
  const brokers = await brokersOf(cluster.addresses)
  const others = [...brokers.keys()].filter(nodeId => nodeId !== target)
  const address = brokers.get(target)
  if (address === undefined) throw new Error(`quorum leader ${target} is not a broker`)
  const topic = `failover-${round}`
  const admin = await connect(address)
  await createTopic(admin, { name: topic, replicas: [target, ...others] })
  admin.close()
  await untilHealthy(cluster.addresses)
  return { target, tookMs: await killUnderLoad(cluster, new Writer(brokers, topic), target, round) }
}

async function killUnderLoad(
  cluster: Cluster,
  writer: Writer,
  target: number,
  round: number,
): Promise<number> {
  try {
    await writer.open()
    // The moment differs from round to round, relative to heartbeats, fetches and timers.
    await writer.writeUntil(performance.now() + steadyMs + ((round * 37) % 100))
    let killedMs: number | null = null
    let failure: Error | null = null
    void cluster.kill(target).then(
      () => (killedMs = performance.now()),
      (error: unknown) => (failure = error as Error),
    )
    for (const startMs = performance.now(); ;) {
      const leader = await writer.write()
      const nowMs = performance.now()
      if (failure !== null) throw failure
      if (killedMs !== null && leader !== null && leader !== target) return nowMs - killedMs
      if (nowMs - startMs > patienceMs)
        throw new Error(`no record was acknowledged within ${patienceMs} ms after the kill`)
    }
  } finally {
    writer.close()
  }
}

/** Writes records one at a time, and discovers the leader from any responsive node. */
class Writer {
  readonly #brokers: Brokers
  readonly #topic: string
  readonly #connections = new Map<number, KafkaConnection>()
  readonly #batch = prepareBatch(1, 100)
  #leader: number | null = null
  #topicId = ''

  constructor(brokers: Brokers, topic: string) {
    this.#brokers = brokers
    this.#topic = topic
  }

  async open(): Promise<void> {
    for (const [nodeId, address] of this.#brokers)
      this.#connections.set(nodeId, await connect(address))
  }

  close(): void {
    for (const connection of this.#connections.values()) connection.close()
  }

  async writeUntil(untilMs: number): Promise<void> {
    while (performance.now() < untilMs) await this.write()
  }

  /**
   * Returns the node that acknowledged the record, or null. After null the next call looks for the
   * leader.
   */
  async write(): Promise<number | null> {
    const leader = this.#leader ?? (await this.#findLeader())
    const connection = leader === null ? undefined : this.#connections.get(leader)
    if (leader !== null && connection?.isOpen === true) {
      try {
        const topic = { name: this.#topic, topicId: this.#topicId }
        if ((await produce(connection, topic, 0, this.#batch)) === errorCodes.NONE) {
          this.#leader = leader
          return leader
        }
      } catch {
        // The connection broke, so another node leads now or soon will.
      }
    }
    this.#leader = null
    await sleep(retryPauseMs)
    return null
  }

  async #findLeader(): Promise<number | null> {
    for (const connection of this.#connections.values()) {
      if (!connection.isOpen) continue
      try {
        const layout = await layoutOf(connection, this.#topic)
        if (layout === null) continue
        this.#topicId = layout.topicId
        return layout.leaders[0] ?? null
      } catch {
        // This is the node that was killed.
      }
    }
    return null
  }
}
