import { setTimeout as sleep } from 'node:timers/promises'
import type { Producer as KafkaJsProducer } from 'kafkajs'
import { ClusterClient, Producer } from 'trimaran/client'
import type { History } from 'trimaran/history'
import { errorCodes } from '@trimaran/protocol'
import { kafkaJs } from '../../support/kafkajs.ts'
import { platformaticProducer } from '../../support/platformatic.ts'
import { Numbers, noteSend, settle } from './numbers.ts'

export interface WriterOptions {
  readonly brokers: readonly string[]
  readonly topic: string
  readonly partitions: number
  readonly history: History
  readonly numbers: Numbers
  /** The pause between two sends to a partition. Without one, the writers saturate the CPU. */
  readonly pauseMs?: number
}

/**
 * A client that writes to every partition, one send after the other in each, until it is stopped.
 */
export interface Writer {
  readonly name: string
  stop(): Promise<void>
}

const valuesPerSend = 5

type SendOne = (partition: number, values: readonly number[]) => Promise<number>

/** `send` resolves with the base offset, and rejects if the outcome is not known. */
async function writeUntilStopped(
  name: string,
  { topic, partitions, history, numbers, pauseMs = 0 }: WriterOptions,
  send: SendOne,
  isStopped: () => boolean,
): Promise<void> {
  const writeTo = async (partition: number): Promise<void> => {
    while (!isStopped()) {
      const values = numbers.take(valuesPerSend)
      const noted = noteSend(history, `${name} ${partition}`, `${topic}/${partition}`, values)
      await send(partition, values).then(
        baseOffset => settle(noted, 'acked', baseOffset),
        () => settle(noted, 'unknown'),
      )
      if (pauseMs > 0) await sleep(pauseMs)
    }
  }
  await Promise.all(Array.from({ length: partitions }, (_, partition) => writeTo(partition)))
}

function start(
  name: string,
  options: WriterOptions,
  send: SendOne,
  close: () => Promise<void>,
): Writer {
  let stopped = false
  const written = writeUntilStopped(name, options, send, () => stopped)
  return {
    name,
    stop: async () => {
      stopped = true
      await written
      await close()
    },
  }
}

/**
 * Uses one idempotent producer of the bundled client per partition, so that no partition waits for
 * another.
 */
export async function bundledWriter(options: WriterOptions): Promise<Writer> {
  const client = new ClusterClient({ bootstrapServers: options.brokers.join(',') })
  const waiting = new Map<number, PromiseWithResolvers<number>>()
  const producers = new Map<number, Producer>()
  for (let partition = 0; partition < options.partitions; partition++) {
    const producer = new Producer(client, {
      topic: options.topic,
      acks: -1,
      deliveryTimeoutMs: 60_000,
      onDelivery: ({ baseOffset, error }) => {
        const pending = waiting.get(partition)
        if (error === null) pending?.resolve(baseOffset)
        else pending?.reject(new Error(error))
      },
    })
    await producer.open()
    producers.set(partition, producer)
  }
  const send: SendOne = async (partition, values) => {
    const producer = producers.get(partition)
    const response = Promise.withResolvers<number>()
    response.promise.catch(() => {})
    waiting.set(partition, response)
    for (const value of values) {
      await producer?.send({ key: null, value: Buffer.from(String(value)) }, partition)
    }
    await producer?.flush()
    return response.promise
  }
  return start('bundled', options, send, () => client.close())
}

export async function kafkaJsWriter(options: WriterOptions): Promise<Writer> {
  const producer: KafkaJsProducer = kafkaJs(options.brokers).producer({
    idempotent: true,
    maxInFlightRequests: options.partitions,
  })
  await producer.connect()
  // Each send goes to one partition, because kafkajs 2.2.4 drops a partition that moves to a broker
  // that has already responded for others.
  const send: SendOne = async (partition, values) => {
    const messages = values.map(value => ({ value: String(value), partition }))
    const [response] = await producer.send({ topic: options.topic, acks: -1, messages })
    if (response?.errorCode !== errorCodes.NONE)
      throw new Error('the response does not acknowledge the partition')
    return Number(response.baseOffset)
  }
  return start('kafkajs', options, send, () => producer.disconnect())
}

export async function platformaticWriter(options: WriterOptions): Promise<Writer> {
  const producer = platformaticProducer(options.brokers)
  const { topic } = options
  const send: SendOne = async (partition, values) => {
    const messages = values.map(value => ({ topic, value: String(value), partition }))
    const { offsets } = await producer.send({ messages })
    const offset = offsets?.find(response => response.partition === partition)?.offset
    if (offset === undefined) throw new Error('the response does not acknowledge the partition')
    return Number(offset)
  }
  return start('platformatic', options, send, () => producer.close())
}
