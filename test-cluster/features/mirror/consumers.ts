/** Third-party consumers that read a given number of records and store their position. */
import { join } from 'node:path'
import { buildGoPrograms } from '../../compatibility/compat/clients/go-programs.ts'
import { installPythonClients } from '../../compatibility/compat/clients/toolchains.ts'
import { startApache } from '../../support/apache.ts'
import { kafkaJs } from '../../support/kafkajs.ts'
import { runOk, within } from '../../support/run.ts'
import { timeoutMs } from './secured-kafka.ts'

type Take = (servers: string, count: number) => Promise<string[]>

const linesOf = ({ stdout }: { stdout: string }): string[] => stdout.split('\n').slice(0, -1)

const kcat = async (servers: string, options: string): Promise<string[]> =>
  linesOf(
    await runOk('kcat', ['-q', '-m', '60', '-b', servers, ...options.split(' ')], { timeoutMs }),
  )

export interface DumpedRecord {
  readonly partition: number
  readonly offset: number
  readonly key: string | null
  readonly payload: string | null
}

/** Reads a topic with librdkafka. Records also have their timestamp, its type and their headers. */
export async function dump(
  servers: string,
  topic: string,
  from = '-o beginning',
): Promise<DumpedRecord[]> {
  const lines = await kcat(
    servers,
    `-C -e -J -X isolation.level=read_committed -X fetch.wait.max.ms=50 -t ${topic} ${from}`,
  )
  return lines
    .map((line): DumpedRecord => Object.assign(JSON.parse(line), { broker: null }))
    .toSorted((a, b) => a.partition - b.partition)
}

async function takeWithKafkaJs(
  servers: string,
  topics: string[],
  count: number,
): Promise<string[]> {
  const consumer = kafkaJs(servers.split(',')).consumer({
    groupId: 'kafkajs',
    maxWaitTimeInMs: 200,
  })
  const values: string[] = []
  const positions = new Map<string, { topic: string; partition: number; offset: string }>()
  const done = Promise.withResolvers<void>()
  consumer.on(consumer.events.CRASH, ({ payload }) => {
    if (!payload.restart) done.reject(payload.error)
  })
  try {
    await consumer.connect()
    await consumer.subscribe({ topics, fromBeginning: true })
    await consumer.run({
      autoCommit: false,
      eachMessage: async ({ topic, partition, message }) => {
        if (values.length === count) return
        positions.set(`${topic}-${partition}`, {
          topic,
          partition,
          offset: String(Number(message.offset) + 1),
        })
        if (values.push(String(message.value)) === count) done.resolve()
      },
    })
    await within(done.promise, timeoutMs, 'kafkajs lacks records')
    await consumer.commitOffsets([...positions.values()])
    return values
  } finally {
    await consumer.disconnect()
  }
}

/** Like a stream processor with checkpoints, it has no group and fails on an invalid offset. */
function withOwnOffsets(topics: readonly string[]): Take {
  const checkpoint = topics.flatMap(topic =>
    [0, 1].map(partition => ({ topic, partition, next: 0 })),
  )
  return async (servers, count) => {
    const values: string[] = []
    for (const each of checkpoint) {
      const records = await dump(
        servers,
        each.topic,
        `-X auto.offset.reset=error -p ${each.partition} -o ${each.next}`,
      )
      for (const { offset, payload } of records.slice(0, count - values.length)) {
        values.push(payload ?? '')
        each.next = offset + 1
      }
    }
    return values
  }
}

/** The topics must have two partitions each. */
export async function createConsumers(
  directory: string,
  version: string,
  topics: string[],
): Promise<Record<string, Take>> {
  const python = await installPythonClients()
  const script = join(import.meta.dirname, 'take_records.py')
  await buildGoPrograms(directory, ['take-records'])
  return {
    java: async (servers, count) => {
      const options = `--bootstrap-server ${servers} --group java --from-beginning --include ${topics.join('|')} --max-messages ${count}`
      return linesOf(
        await startApache(version, 'kafka-console-consumer', options.split(' ')).outcome(timeoutMs),
      )
    },
    librdkafka: async (servers, count) =>
      linesOf(
        await runOk(python, [script, servers, 'librdkafka', String(count), ...topics], {
          timeoutMs,
        }),
      ),
    kafkajs: (servers, count) => takeWithKafkaJs(servers, topics, count),
    'kafka-go': async (servers, count) =>
      linesOf(
        await runOk(
          join(directory, 'take-records'),
          [servers, 'kafka-go', String(count), ...topics],
          { timeoutMs },
        ),
      ),
    'own offsets': withOwnOffsets(topics),
  }
}
