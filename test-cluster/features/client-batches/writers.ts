/** The batches that each client writes, and the producers of those clients. */
import { compressions } from '@trimaran/protocol'
import kafkajs from 'kafkajs'
import type { Program } from '../../compatibility/compat/clients/toolchains.ts'
import { kafkaJs } from '../../support/kafkajs.ts'
import { platformaticProducer } from '../../support/platformatic.ts'
import { runOk } from '../../support/run.ts'

const allModes = ['plain', 'idempotent', 'transactional'] as const

/** One producer's batches. If it is transactional, it commits the first and aborts the second. */
export interface Job {
  readonly topic: string
  readonly mode: (typeof allModes)[number]
  readonly codec: string
  readonly batches: readonly (readonly { readonly key: string; readonly value: string | null }[])[]
}

export interface Writer {
  readonly jobs: readonly Job[]
  write(bootstrapServers: string): Promise<unknown>
}

/**
 * Both batches have the same keys, and repeat two of them. Compaction therefore removes one batch,
 * and must encode the other one again. The values are long, because some clients do not compress a
 * batch that would not shrink.
 */
const batchesOf = (codec: string): Job['batches'] =>
  [0, 1].map(round =>
    Array.from({ length: 6 }, (_, at) => ({
      key: `${codec}-${at % 4}`,
      value: at === 5 ? null : `${round}.${at}.`.repeat(50),
    })),
  )

function jobsOf(
  client: string,
  modes: readonly Job['mode'][] = allModes,
  codecs: readonly string[] = compressions,
): Job[] {
  return modes.flatMap(mode =>
    codecs.map(codec => ({ topic: `${client}-${mode}`, mode, codec, batches: batchesOf(codec) })),
  )
}

export function programWriter({ id, command, args }: Program): Writer {
  const jobs = jobsOf(id, id === 'kafka-go' ? ['plain'] : allModes)
  const lines = jobs.flatMap(({ topic, mode, codec, batches }) =>
    batches.map((records, round) => {
      const fields = records.map(({ key, value }) => (value === null ? key : `${key}=${value}`))
      return `${topic} ${mode} ${codec} ${round === 0 ? 'commit' : 'abort'} ${fields.join(' ')}\n`
    }),
  )
  const options = { input: lines.join(''), timeoutMs: 180_000 }
  return { jobs, write: servers => runOk(command, [...args, servers, id], options) }
}

function inProcess(jobs: Job[], write: (brokers: string[], job: Job) => Promise<void>): Writer {
  return {
    jobs,
    async write(servers) {
      for (const job of jobs) await write(servers.split(','), job)
    },
  }
}

/** Its other codecs are plugins. */
export const kafkaJsWriter = inProcess(
  jobsOf('kafkajs', allModes, ['none', 'gzip']),
  async (brokers, { topic, mode, codec, batches }) => {
    const transactionalId = mode === 'transactional' ? topic + codec : undefined
    const producer = kafkaJs(brokers).producer({ idempotent: mode !== 'plain', transactionalId })
    const compression = kafkajs.CompressionTypes[codec === 'gzip' ? 'GZIP' : 'None']
    await producer.connect()
    try {
      for (const [round, records] of batches.entries()) {
        const transaction = transactionalId === undefined ? null : await producer.transaction()
        const messages = records.map(each => ({ ...each, headers: { codec } }))
        await (transaction ?? producer).send({ topic, compression, messages })
        await transaction?.[round === 0 ? 'commit' : 'abort']()
      }
    } finally {
      await producer.disconnect()
    }
  },
)

export const platformaticWriter = inProcess(
  jobsOf('platformatic'),
  async (brokers, { topic, mode, codec, batches }) => {
    const isTransactional = mode === 'transactional'
    const producer = platformaticProducer(brokers, {
      idempotent: mode !== 'plain',
      compression: codec,
      // By default it claims producer ID 0, and its transactions time out after five seconds.
      ...(isTransactional && {
        transactionalId: topic + codec,
        producerId: -1n,
        producerEpoch: -1,
        timeout: 60_000,
      }),
    })
    try {
      for (const [round, records] of batches.entries()) {
        const transaction = isTransactional ? await producer.beginTransaction() : null
        const messages = records.map(({ key, value }) => ({
          topic,
          key,
          value: value ?? undefined,
          headers: { codec },
        }))
        await (transaction ?? producer).send({ messages })
        await transaction?.[round === 0 ? 'commit' : 'abort']()
      }
    } finally {
      await producer.close()
    }
  },
)
