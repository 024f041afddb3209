import { randomBytes } from 'node:crypto'
import { createInterface } from 'node:readline'
import { type ClusterClient, TransactionalProducer } from '@trimaran/client'
import { must } from '@trimaran/common'
import type { Running } from '../../support/run.ts'

const valueBytes = 10_000
const recordsPerBatch = 20
/** Several batches per partition make transactions interleave and span segments and chunks. */
const batchesPerPartition = 3
const abortedEvery = 5
/** Outlasts every fault, so that the outcome of each transaction is known. */
export const clientTimeoutMs = 300_000

const noise = Buffer.from(randomBytes(2 ** 20).toString('base64'))

/** Derives a value from its key, so that gigabytes can be verified without storing them. */
function valueOf(key: number): Buffer {
  const start = key % (noise.length - valueBytes)
  return noise.subarray(start, start + valueBytes)
}

interface Acknowledged {
  readonly partition: number
  readonly offset: number
  readonly key: number
}

/** Writes concurrent transactions to all partitions, and tracks what consumers must receive. */
export class TransactionLoad {
  readonly #topic: string
  readonly #partitions: readonly number[]
  readonly #producers: TransactionalProducer[] = []
  readonly #committed: Acknowledged[] = []
  #keyCount = 0
  #transactionCount = 0

  constructor(topic: string, partitions: readonly number[]) {
    this.#topic = topic
    this.#partitions = partitions
  }

  get committedBytes(): number {
    return this.#committed.length * valueBytes
  }

  async addProducer(client: ClusterClient, versionMax: 1 | 2): Promise<void> {
    const producer = await TransactionalProducer.open(client, {
      transactionalId: `writer-${this.#producers.length}`,
      transactionTimeoutMs: clientTimeoutMs,
      deliveryTimeoutMs: clientTimeoutMs,
      versionMax,
    })
    this.#producers.push(producer)
  }

  /** Resolves when at least this many more bytes are committed and no transaction is open. */
  async write(sizeBytes: number): Promise<void> {
    const targetBytes = this.committedBytes + sizeBytes
    await Promise.all(
      this.#producers.map(async producer => {
        while (this.committedBytes < targetBytes) await this.#writeTransaction(producer)
      }),
    )
  }

  committedIn(partition: number): Acknowledged[] {
    return this.#committed
      .filter(record => record.partition === partition)
      .toSorted((a, b) => a.offset - b.offset)
  }

  /** Checks that a consumer prints exactly the committed records, as `Offset:N\tKEY\tVALUE`. */
  async verify(partition: number, consumer: Running): Promise<void> {
    const expected = this.committedIn(partition)
    let count = 0
    const compare = async (): Promise<void> => {
      for await (const line of createInterface(must(consumer.child.stdout, 'stdout'))) {
        const { offset, key } = must(expected[count++], `no record ${line.slice(0, 40)}`)
        const prefix = `Offset:${offset}\t${key}\t`
        if (line !== prefix + valueOf(key).toString())
          throw new Error(`partition ${partition}: expected ${prefix}, got ${line.slice(0, 60)}`)
      }
    }
    const finished = Promise.all([consumer.outcome(clientTimeoutMs), compare()])
    const [{ code, stderr }] = await finished.finally(() => consumer.kill())
    if (code !== 0 || count !== expected.length)
      throw new Error(`exit code ${code} after ${count} of ${expected.length} records:\n${stderr}`)
  }

  async #writeTransaction(producer: TransactionalProducer): Promise<void> {
    const isAborted = ++this.#transactionCount % abortedEvery === 0
    const sends = this.#partitions.flatMap(partition =>
      Array.from({ length: batchesPerPartition }, () => this.#send(producer, partition)),
    )
    const records = (await Promise.all(sends)).flat()
    if (isAborted) return producer.abort()
    await producer.commit()
    this.#committed.push(...records)
  }

  async #send(producer: TransactionalProducer, partition: number): Promise<Acknowledged[]> {
    const keys = Array.from({ length: recordsPerBatch }, () => this.#keyCount++)
    const records = keys.map(key => ({ key: Buffer.from(String(key)), value: valueOf(key) }))
    const baseOffset = await producer.send(this.#topic, partition, records)
    return keys.map((key, at) => ({ partition, offset: baseOffset + at, key }))
  }
}
