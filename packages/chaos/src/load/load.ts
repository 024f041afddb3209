import { ClusterClient } from '@trimaran/client'
import type { HistoryFile } from '../history-file.ts'
import { LoadCounters } from './counters.ts'
import { writePartition } from './partition-writer.ts'
import { follow, readAll } from './reading.ts'
import type { LoadTopic } from './topics.ts'

export interface LoadOptions {
  readonly bootstrapServers: string
  readonly topics: readonly LoadTopic[]
  readonly producers: number
  readonly consumers: number
  readonly acks: -1 | 1
  /** The rate of all producers together. */
  readonly recordsPerSecond: number
  readonly file: HistoryFile
}

const clientTimeouts = {
  /** This time is short, since the producers and consumers of the load try again by themselves. */
  retryTimeoutMs: 10_000,
  queryTimeoutMs: 1000,
  requestTimeoutMs: 2000,
}

/** Producers that write to every partition, and consumers that read along. */
export class Load {
  readonly counters: LoadCounters
  readonly #options: LoadOptions
  readonly #clients: ClusterClient[] = []
  #writing: Promise<unknown> = Promise.resolve()
  #reading: Promise<unknown> = Promise.resolve()
  #stopWriting = false
  #stopReading = false

  constructor(options: LoadOptions) {
    this.#options = options
    this.counters = new LoadCounters(
      options.topics.flatMap(({ name, partitions }) =>
        Array.from({ length: partitions }, (_, partition) => `${name}/${partition}`),
      ),
    )
  }

  start(): void {
    const { topics, producers, consumers, acks, recordsPerSecond, file } = this.#options
    const { counters } = this
    for (const { name, partitions, compaction } of topics) {
      if (compaction === null) continue
      for (let partition = 0; partition < partitions; partition++) {
        file.compacted(`${name}/${partition}`, compaction.retentionMs)
      }
    }
    const writers = Array.from({ length: producers }, (_, producer) => {
      const client = this.#client(`chaos-producer-${producer + 1}`)
      return topics.flatMap(topic =>
        Array.from({ length: topic.partitions }, (__, partition) =>
          writePartition({
            client,
            topic,
            partition,
            acks,
            file,
            counters,
            process: `producer-${producer + 1}`,
            recordsPerSecond: recordsPerSecond / producers / counters.partitionCount,
            isStopped: () => this.#stopWriting,
          }),
        ),
      )
    })
    const readers = Array.from({ length: consumers }, (_, consumer) => {
      const process = `consumer-${consumer + 1}`
      const client = this.#client(`chaos-${process}`)
      return follow({ client, process, topics, file, counters }, () => this.#stopReading)
    })
    this.#writing = Promise.all(writers.flat())
    this.#reading = Promise.all(readers)
    // `finish` awaits these and gets their errors. Until then nothing else would handle them.
    this.#writing.catch(() => {})
    this.#reading.catch(() => {})
  }

  /** Waits for open sends, then reads everything once more. Returns the partitions that could not be read. */
  async finish(): Promise<readonly string[]> {
    const { topics, file } = this.#options
    this.#stopWriting = true
    await this.#writing
    const client = this.#client('chaos-final')
    const unread = await readAll({
      client,
      process: 'final',
      topics,
      file,
      counters: this.counters,
    })
    this.#stopReading = true
    await this.#reading
    return unread
  }

  async close(): Promise<void> {
    this.#stopWriting = true
    this.#stopReading = true
    for (const client of this.#clients) await client.close()
  }

  #client(clientId: string): ClusterClient {
    const { bootstrapServers } = this.#options
    const client = new ClusterClient({ bootstrapServers, clientId, ...clientTimeouts })
    this.#clients.push(client)
    return client
  }
}
