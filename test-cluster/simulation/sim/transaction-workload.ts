import type { Prng } from '@trimaran/common'
import { copierGroup } from '../checkers/transactions/copies.ts'
import type { TransactionChecker } from '../checkers/transactions/transaction-checker.ts'
import { Consumer } from './clients/consumer.ts'
import { GroupMember } from './clients/group-member.ts'
import { ConsumerMember } from './clients/groups/consumer-member.ts'
import type { GroupContext } from './clients/groups/context.ts'
import { type ClientWorld, KafkaClient } from './clients/kafka-client.ts'
import { Copier, copiesTopic } from './clients/transactions/copier.ts'
import { HangingTransactions } from './clients/transactions/hanging.ts'
import type { TransactionContext } from './clients/transactions/transactional-producer.ts'
import { Writer } from './clients/transactions/writer.ts'
import type { Values } from './clients/values.ts'
import type { TransactionProfile } from './swarm.ts'

export interface TransactionSetting {
  readonly profile: TransactionProfile
  readonly checker: TransactionChecker
  readonly random: Prng
}

/** The transactional clients of a seed. They share topics with the non-transactional clients. */
export class TransactionWorkload {
  readonly clients = new Map<string, { run(): Promise<void> }>()
  readonly #writers: Writer[] = []

  constructor(
    shared: ClientWorld,
    values: Values,
    topics: readonly string[],
    setting: TransactionSetting,
    groups: GroupContext | null,
  ) {
    const { profile, checker, random } = setting
    const { versions, timeoutMs, pauseMaxMs } = profile
    const replayer = profile.replays ? new KafkaClient(shared, 'replayer', random.fork(0)) : null
    const scene: TransactionContext = { checker, values, replayer, versions, timeoutMs }
    const add = <T extends { run(): Promise<void> }>(
      name: string,
      make: (client: KafkaClient) => T,
    ): T => {
      const client = new KafkaClient(shared, name, random.fork(this.clients.size + 1))
      // A coordinator waits a second for the metadata of a partition that it does not know.
      client.requestTimeoutMs = 1_200
      const made = make(client)
      this.clients.set(name, made)
      return made
    }
    for (let at = 0; at < profile.writers; at++) {
      const writerOptions = { transactionalId: `writer-${at}`, topics, pauseMaxMs }
      this.#writers.push(
        add(writerOptions.transactionalId, client => new Writer(client, scene, writerOptions)),
      )
    }
    if (profile.hasRival) {
      const writerOptions = { transactionalId: 'writer-0', topics, pauseMaxMs: 1_500 }
      this.#writers.push(add('rival', client => new Writer(client, scene, writerOptions)))
    }
    const member = {
      group: copierGroup,
      topic: topics[0] ?? '',
      sessionTimeoutMs: 1_000,
      heartbeatIntervalMs: 200,
      lifeMs: 0,
    }
    for (let at = 0; at < profile.copiers; at++) {
      add(`copier-${at}`, client => {
        const processor = new Copier(client, scene)
        if (groups === null) return new GroupMember(client, member, processor)
        const memberSpec = {
          ...member,
          topics: [member.topic],
          instanceId: null,
          hasPatterns: false,
        }
        // The constructor selects API versions, which are not negotiated yet.
        const create = () => new ConsumerMember(client, groups, { ...memberSpec, processor })
        return { run: () => create().run(() => shared.isDraining) }
      })
    }
    if (profile.hangs) {
      add('stray', client => new HangingTransactions(client, scene))
      add(
        'reader of copies',
        client =>
          new Consumer(client, copiesTopic, { maxWaitMs: 300, maxBytes: 500, fromFollowers: true }),
      )
    }
    expectProgress(shared, profile)
  }

  /**
   * Fetches the writers' offsets after all transactions have ended, to detect any that stay
   * unstable.
   */
  async fetchOffsets(): Promise<void> {
    for (const writer of this.#writers) await writer.fetchOffset()
  }
}

function expectProgress({ progress }: ClientWorld, profile: TransactionProfile): void {
  for (let at = 0; at < profile.writers; at++) {
    // Two writers with the same transactional ID fence each other, so either may starve.
    const rivals = at === 0 && profile.hasRival ? ['rival'] : []
    progress.expect('transaction', `writer-${at}`, ...rivals)
  }
  const copiers = Array.from({ length: profile.copiers }, (_, at) => `copier-${at}`)
  progress.expect('transaction', ...copiers)
  if (profile.replays) progress.expect('replay', 'replayer')
  if (!profile.hangs) return
  progress.expect('admin request', 'stray')
  progress.expect('fetch', 'reader of copies')
}
