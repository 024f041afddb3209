import { errorCodes } from '@trimaran/protocol'
import type { Schema } from '../../checkers/tiering/ledger.ts'
import { requestFaults } from '../tiering/object-store.ts'
import type { TierCluster } from './cluster.ts'
import { commitOffset, fetchGroupOffsets, OpenTransaction } from './coordinators.ts'
import { Registry } from './registry.ts'
import { changeAccess, revokeAcl } from './security.ts'
import { fetch, inputs, output, produce, table } from './topics.ts'

/**
 * A plain and a transactional producer that use the newest schema, a client that registers schemas,
 * and a group that copies the input topic to the output topic.
 */
export class Load {
  readonly #cluster: TierCluster
  readonly #registry: Registry
  readonly #clients: Promise<void>[] = []
  /** The clients that have not completed an operation yet. */
  readonly #unsuccessful = new Set<string>()
  #schema: Schema | undefined
  #isStopping = false

  constructor(cluster: TierCluster) {
    cluster.note('clients start')
    this.#cluster = cluster
    this.#registry = new Registry(cluster)
    this.#start('registry', 500, () => this.#register())
    this.#start('producer', 200, () => this.#write())
    this.#start('transactional producer', 150, () => this.#transact())
    this.#start('group', 250, () => this.#process())
  }

  /** Waits until every client has succeeded once (W1), and then for their last operations. */
  async finish(): Promise<void> {
    await this.#cluster.waitFor('W1: client progress', () => [...this.#unsuccessful][0] ?? null)
    this.abandon()
    await Promise.all(this.#clients)
    this.#cluster.note('clients have stopped')
  }

  abandon(): void {
    this.#isStopping = true
  }

  #start(name: string, pauseMaxMs: number, operation: () => Promise<boolean>): void {
    const cluster = this.#cluster
    const run = async (): Promise<void> => {
      while (!this.#isStopping) {
        if (await operation()) this.#unsuccessful.delete(name)
        const untilMs = cluster.world.nowMs + cluster.random.between(20, pauseMaxMs)
        await cluster.until(() => this.#isStopping || cluster.world.nowMs >= untilMs)
      }
    }
    this.#unsuccessful.add(name)
    this.#clients.push(run().catch(cluster.fail))
  }

  async #register(): Promise<boolean> {
    const { schema } = await this.#registry.register()
    this.#schema = schema ?? this.#schema
    return schema !== undefined
  }

  async #write(): Promise<boolean> {
    const name = this.#cluster.random.pick([...inputs, ...inputs, table])
    return (await produce(this.#cluster, name, [{ schema: this.#schema }])) !== null
  }

  /** The pauses let a transaction span a segment roll. */
  async #transact(): Promise<boolean> {
    const cluster = this.#cluster
    const transaction = await OpenTransaction.begin(cluster, 'writer')
    if (transaction === null) return false
    const main = cluster.random.pick(inputs)
    for (const name of [main, cluster.random.pick([...inputs, table]), main]) {
      await transaction.produce(name, [{ schema: this.#schema }])
      if (!this.#isStopping) await cluster.pause(cluster.random.between(0, 150))
    }
    return transaction.end(cluster.random.chance(4, 5))
  }

  async #process(): Promise<boolean> {
    const cluster = this.#cluster
    const name = cluster.random.pick(inputs)
    const committed = await fetchGroupOffsets(cluster)
    if (committed?.errorCode !== errorCodes.NONE) return false
    const offset = committed.offsets.get(name) ?? 0
    const { served, nextOffset } = await fetch(cluster, name, offset)
    if (nextOffset === offset) return false
    const results = Array.from(served.keys(), source => ({ source, schema: source.schema }))
    if (cluster.env.settings.isExactlyOnce) {
      const transaction = await OpenTransaction.begin(cluster, 'processor')
      if (results.length > 0) await transaction?.produce(output, results)
      await transaction?.commitOffset(name, nextOffset)
      if ((await transaction?.end(true)) !== true) return false
    } else {
      if (results.length > 0 && (await produce(cluster, output, results)) === null) return false
      if (!(await commitOffset(cluster, name, nextOffset))) return false
    }
    cluster.ledger.groupOffsets.set(name, nextOffset)
    cluster.env.count('offsetCommits')
    return results.length > 0
  }
}

/** Lets time pass, sometimes with failing store requests or the restart of a node. */
export async function runWithFaults(cluster: TierCluster, forMs: number): Promise<void> {
  const { random, store } = cluster
  const fault = { nodeId: null, kinds: requestFaults, oneIn: 20 }
  if (random.chance(1, 4)) store.faults.add(fault)
  const beforeMs = random.between(0, forMs)
  await cluster.pause(beforeMs)
  if (random.chance(1, 6)) {
    const victim = random.pick(cluster.nodes)
    cluster.note(`kill and start ${victim.id}`)
    victim.crash('process')
    victim.start()
  }
  await cluster.pause(forMs - beforeMs)
  store.faults.delete(fault)
}

/** Changes users and ACLs, and runs the clients for about a second. */
export async function runClients(cluster: TierCluster): Promise<void> {
  await changeAccess(cluster)
  const load = new Load(cluster)
  await runWithFaults(cluster, cluster.random.between(500, 1_200))
  await load.finish()
  await cluster.waitUntilActive('recovery')
}

/** Destroys the cluster while its clients are active. */
export async function destroyUnderLoad(cluster: TierCluster): Promise<void> {
  const load = new Load(cluster)
  await runWithFaults(cluster, cluster.random.between(700, 1_800))
  await cluster.waitFor('a restart', () => (cluster.image.tier === null ? 'no metadata' : null))
  if (cluster.random.chance(1, 2)) await revokeAcl(cluster)
  load.abandon()
  cluster.destroy()
  await cluster.pause(300)
}
