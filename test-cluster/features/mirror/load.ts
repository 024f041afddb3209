import { setTimeout as sleep } from 'node:timers/promises'
import { requireSuccess } from '@trimaran/admin/client'
import { deleteRecordsBefore } from '@trimaran/admin/records'
import { createTopics } from '@trimaran/admin/topics'
import { type ClusterClient, TransactionalProducer } from '@trimaran/client'
import { compressions } from '@trimaran/protocol'
import { runOk } from '../../support/run.ts'
import { timeoutMs } from './secured-kafka.ts'

export const topicConfigs: Record<string, Record<string, string>> = {
  orders: { 'max.message.bytes': '2000000' },
  invoices: {},
  payments: {},
  profiles: { 'cleanup.policy': 'compact', 'segment.ms': '1000', 'min.cleanable.dirty.ratio': '0' },
  clicks: { 'message.timestamp.type': 'LogAppendTime' },
}

/** Writes records with unique values to the topics, which have two partitions each. */
export class Load {
  rounds = 0
  readonly #servers: string
  readonly #transactions: TransactionalProducer
  #serial = 0

  private constructor(servers: string, transactions: TransactionalProducer) {
    this.#servers = servers
    this.#transactions = transactions
  }

  /** Creates and fills the topics. `clicks` then starts in the middle of a batch. */
  static async create(client: ClusterClient, servers: string): Promise<Load> {
    const topics = Object.entries(topicConfigs).map(([name, configs]) => ({
      name,
      partitions: 2,
      configs: Object.entries(configs),
    }))
    for (const result of await createTopics(client, topics)) requireSuccess(result)
    const options = { transactionalId: 'load', transactionTimeoutMs: timeoutMs }
    const load = new Load(servers, await TransactionalProducer.open(client, options))
    while (load.rounds < compressions.length) await load.round()
    for (const result of (await deleteRecordsBefore(client, 'clicks', new Map([[0, 3]]))).values())
      requireSuccess(result)
    return load
  }

  /** Writes 40 records with librdkafka, in the codec of the current round. */
  async produce(servers: string, topic: string): Promise<void> {
    const lines = Array.from({ length: 40 }, () => {
      const serial = this.#serial++
      const isTombstone = topic === 'profiles' && serial % 7 === 0
      return `key-${serial % 53}:${isTombstone ? '' : `${topic}-${serial}`.padEnd(100, '.')}\n`
    })
    // kafkajs, which reads these two topics, supports only gzip.
    const codecs = ['orders', 'invoices'].includes(topic) ? ['none', 'gzip'] : compressions
    const codec = codecs[this.rounds % codecs.length]
    const options = `-P -E -Z -K: -m 60 -b ${servers} -t ${topic} -z ${codec} -H round=${this.rounds} -X enable.idempotence=true`
    await runOk('kcat', options.split(' '), { input: lines.join(''), timeoutMs })
  }

  async #transact(topics: readonly string[], end: 'commit' | 'abort'): Promise<void> {
    for (const topic of topics)
      for (const partition of [0, 1])
        await this.#transactions.send(topic, partition, [
          { key: null, value: Buffer.from(`${end}-${this.#serial++}`) },
        ])
    await this.#transactions[end]()
  }

  async round(): Promise<void> {
    await Promise.all(
      ['orders', 'profiles', 'clicks'].map(topic => this.produce(this.#servers, topic)),
    )
    await this.#transact(['invoices', 'payments'], 'commit')
    // kafka-go, which reads `invoices`, does not skip aborted records.
    await this.#transact(['payments'], 'abort')
    this.rounds++
  }

  async during(work: () => Promise<void>): Promise<void> {
    const finished = new AbortController()
    const write = async () => {
      while (!finished.signal.aborted) await Promise.all([this.round(), sleep(500)])
    }
    await Promise.all([write(), work().finally(() => finished.abort())])
  }
}
