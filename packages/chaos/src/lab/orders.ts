/**
 * The workload of `trimaran lab`, an interactive cluster for learning about failures: a producer
 * writes orders, a consumer group reads them, and an auditor counts lost and duplicated records.
 */
import { setTimeout as sleep } from 'node:timers/promises'
import { ClusterClient, earliest, type OutgoingRecord } from '@trimaran/client'
import { decodeFetchedRecords } from '@trimaran/client/fetched-records'
import { Subscription } from '@trimaran/client/subscription'
import type { LoadSettings, DeliveryCounts } from '@trimaran/console/lab'
import { apis, errorCodes } from '@trimaran/protocol'
import type { PartitionStatus } from '@trimaran/server'
import {
  errorBackoffMs,
  sleepMsMax,
  recordsPerSendMax,
  PartitionSender,
} from '../load/partition-writer.ts'
import { Ledger } from './ledger.ts'

export const topic = 'orders'
export const partitions = 6
const group = 'billing'

const auditEveryMs = 250
const fetchBytes = 4 * 1024 * 1024
const clientTimeouts = { retryTimeoutMs: 5000, queryTimeoutMs: 1000, requestTimeoutMs: 2000 }
const orderStatuses = ['paid', 'paid', 'paid', 'shipped', 'declined']

const createClient = (clientId: string, bootstrapServers: string): ClusterClient =>
  new ClusterClient({ bootstrapServers, clientId, ...clientTimeouts })

function createOrder(number: number): OutgoingRecord {
  const order = {
    order: number,
    status: orderStatuses[number % orderStatuses.length],
    total: ((number * 7919) % 50_000) / 100,
  }
  return { key: Buffer.from(`order-${number}`), value: Buffer.from(JSON.stringify(order)) }
}

/** Records produced by the user get negative numbers, which cannot collide with an order's. */
function parseOrderNumber(key: Uint8Array | null, offset: number): number {
  const digits = /^order-(\d{1,15})$/.exec(Buffer.from(key ?? []).toString())?.[1]
  return digits === undefined ? -1 - offset : Number(digits)
}

export class OrderWorkload {
  loadSettings: LoadSettings
  /** The ledger of partition 0. */
  readonly watchedLedger = new Ledger()
  /** Holds back new writes, without changing the load that the user has selected. */
  isPaused = false
  readonly #bootstrapServers: string
  readonly #currentPartitions: () => readonly PartitionStatus[]
  readonly #ledgers = [
    this.watchedLedger,
    ...Array.from({ length: partitions - 1 }, () => new Ledger()),
  ]
  readonly #clients: ClusterClient[] = []
  #producerClient: ClusterClient
  #sendsInFlight = 0
  #nextNumber = 1
  #isStopped = false

  /** `currentPartitions` returns the topic's partitions from the node with the newest metadata. */
  constructor(
    bootstrapServers: string,
    loadSettings: LoadSettings,
    currentPartitions: () => readonly PartitionStatus[],
  ) {
    this.#bootstrapServers = bootstrapServers
    this.loadSettings = loadSettings
    this.#currentPartitions = currentPartitions
    this.#producerClient = createClient('shop', bootstrapServers)
  }

  /** The number of the next order. */
  get nextOrder(): number {
    return this.#nextNumber
  }

  get hasSendsInFlight(): boolean {
    return this.#sendsInFlight > 0
  }

  get counts(): DeliveryCounts {
    const sum = (key: keyof DeliveryCounts): number =>
      this.#ledgers.reduce((all, { counts }) => all + counts[key], 0)
    return { acknowledged: sum('acknowledged'), lost: sum('lost'), duplicated: sum('duplicated') }
  }

  /**
   * Returns a predicate that becomes true once every record acknowledged so far has been audited.
   */
  auditBarrier(): () => boolean {
    const targets = this.#ledgers.map(ledger => [ledger, ledger.lastAcknowledgedId] as const)
    return () => targets.every(([ledger, id]) => ledger.lastAuditedId >= id)
  }

  start(): void {
    const auditor = this.#client('auditor')
    for (const [partition, ledger] of this.#ledgers.entries()) {
      void this.#produce(partition, ledger)
      void this.#audit(auditor, partition, ledger)
    }
    void this.#consume(this.#client(group))
  }

  /** Replaces the producer's client with one that knows only this broker. */
  async reconnectProducer(bootstrapServer: string): Promise<void> {
    const previous = this.#producerClient
    this.#producerClient = createClient('shop', bootstrapServer)
    await previous.close()
  }

  async close(): Promise<void> {
    this.#isStopped = true
    await Promise.all([this.#producerClient, ...this.#clients].map(client => client.close()))
  }

  async #produce(partition: number, ledger: Ledger): Promise<void> {
    let sender: PartitionSender | null = null
    let [client, acks] = [this.#producerClient, this.loadSettings.acks]
    let pendingRecords = 0
    for (let lastMs = performance.now(); !this.#isStopped; await sleep(sleepMsMax)) {
      const nowMs = performance.now()
      pendingRecords = Math.min(
        pendingRecords +
          ((nowMs - lastMs) * this.loadSettings.recordsPerSecond) / partitions / 1000,
        recordsPerSendMax,
      )
      lastMs = nowMs
      if (this.isPaused) continue
      const numbers = Array.from({ length: Math.floor(pendingRecords) }, () => this.#nextNumber++)
      pendingRecords -= numbers.length
      if (numbers.length === 0) continue
      if (client !== this.#producerClient || acks !== this.loadSettings.acks)
        [sender, client, acks] = [null, this.#producerClient, this.loadSettings.acks]
      this.#sendsInFlight++
      try {
        sender ??= await PartitionSender.open({
          client,
          topic: { name: topic },
          partition,
          acks: acks === '1' ? 1 : -1,
        })
        const baseOffset = await sender.send(numbers.map(createOrder))
        for (const [index, number] of numbers.entries())
          ledger.recordAcknowledged(number, baseOffset + index)
      } catch {
        // These records were not acknowledged, so they cannot count as lost. A new producer resets
        // the sequence numbers.
        sender = null
      } finally {
        this.#sendsInFlight--
      }
    }
  }

  /**
   * Fetches from the leader that the controller elected. The client's cached metadata may name a
   * deposed one.
   */
  async #audit(client: ClusterClient, partition: number, ledger: Ledger): Promise<void> {
    for (let previous: PartitionStatus | undefined; !this.#isStopped; await sleep(auditEveryMs)) {
      const status = this.#currentPartitions().find(each => each.partition === partition)
      if (status === undefined || status.leader < 0) continue
      if (previous !== undefined && status.topicId !== previous.topicId) ledger.restart()
      else if (status.leaderEpoch !== previous?.leaderEpoch) ledger.rewind()
      previous = status
      // A failed fetch is retried in the next iteration.
      await fetchIntoLedger(client, status, ledger).catch(() => {})
    }
  }

  async #consume(client: ClusterClient): Promise<void> {
    const subscription = new Subscription(client, {
      findTopics: async () => [await client.topic(topic)],
      groupId: group,
      readCommitted: true,
      autoOffsetReset: earliest,
      autoCommitMs: 500,
      onOffsetReset: () => {},
    })
    while (!this.#isStopped) {
      // Poll errors are expected, since the lab injects faults.
      const records = await subscription.poll().catch(() => [])
      for (const record of records) subscription.markProcessed(record)
      await sleep(errorBackoffMs)
    }
  }

  #client(clientId: string): ClusterClient {
    const client = createClient(clientId, this.#bootstrapServers)
    this.#clients.push(client)
    return client
  }
}

async function fetchIntoLedger(
  client: ClusterClient,
  status: PartitionStatus,
  ledger: Ledger,
): Promise<void> {
  const { topicId, partition, leader, leaderEpoch: currentLeaderEpoch } = status
  const fetchPartition = {
    partition,
    currentLeaderEpoch,
    fetchOffset: ledger.position,
    partitionMaxBytes: fetchBytes,
  }
  const connection = await client.broker(leader)
  const { responses } = await connection.request(apis.fetch, {
    maxWaitMs: 0,
    minBytes: 0,
    isolationLevel: 0,
    maxBytes: fetchBytes,
    topics: [{ topic, topicId, partitions: [fetchPartition] }],
    rackId: '',
  })
  const response = responses[0]?.partitions[0]
  if (response === undefined) return
  if (response.logStartOffset > ledger.position)
    return ledger.setLogStartOffset(response.logStartOffset)
  if (response.errorCode !== errorCodes.NONE) return
  const { records, nextOffset } = decodeFetchedRecords(
    response.records ?? new Uint8Array(),
    ledger.position,
    null,
    `${topic}-${fetchPartition.partition}`,
  )
  for (const { key, offset } of records) ledger.recordFound(parseOrderNumber(key, offset), offset)
  if (nextOffset >= response.highWatermark) ledger.onReachedEnd()
}
