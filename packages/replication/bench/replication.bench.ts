import { closeSync, ftruncateSync, openSync, writeSync } from 'node:fs'
import { join } from 'node:path'
import {
  must,
  Prng,
  type BrokerEpoch,
  type BrokerId,
  type TopicId,
  writeThrough,
} from '@trimaran/common'
import type {
  BenchmarkComparison,
  BenchmarkEnvironment,
  Microbenchmark,
} from '@trimaran/common/testing/microbenchmark'
import { LogDirectory } from '@trimaran/log'
import { defaultLogConfig, discardingDisk } from '@trimaran/log/testing'
import { crc32c, encodeBatch, errorCodes, readBatchHeader } from '@trimaran/protocol'
import { ReplicaManager, type AppendPartition, type ReplicaConfig } from '../../broker/src/index.ts'
import { IsrController } from '@trimaran/test-support/replication/isr-controller'

const topicId: TopicId = 'ordersAAAAAAAAAAAAAAAA'
const brokerIds = [1, 2, 3]
const mib = 1024 * 1024
const neverMs = 1_000_000_000

const config: ReplicaConfig = {
  topic: () => ({
    log: { ...defaultLogConfig, fileDeleteDelayMs: 0 },
    minInsyncReplicas: 2,
  }),
  replicaLagTimeMaxMs: 30_000,
  replicaFetchWaitMaxMs: 500,
  replicaFetchMinBytes: 1,
  replicaFetchMaxBytes: mib,
  replicaFetchResponseMaxBytes: 10 * mib,
  replicaFetchBackoffMs: 1_000,
  highWatermarkCheckpointIntervalMs: neverMs,
  recoveryPointCheckpointIntervalMs: neverMs,
  retentionCheckIntervalMs: neverMs,
  producerExpirationCheckIntervalMs: neverMs,
}

/**
 * A leader and two followers with logs on the lab's disk, connected without a delay. Broker 1 leads
 * everything.
 */
class Trio {
  readonly #controller = new IsrController()
  readonly #managers = new Map<BrokerId, ReplicaManager>()
  readonly #directories: LogDirectory[] = []
  readonly #epochs = new Map<BrokerId, BrokerEpoch>()

  constructor(lab: BenchmarkEnvironment, name: string, partitionCount: number) {
    for (const brokerId of brokerIds) this.#add(lab, name, brokerId)
    for (const id of brokerIds) this.#epochs.set(id, this.#controller.register(id))
    this.#controller.createTopic(
      topicId,
      'orders',
      Array.from({ length: partitionCount }, () => brokerIds),
    )
  }

  #add(lab: BenchmarkEnvironment, name: string, brokerId: BrokerId): void {
    const { clock, disk } = lab
    const logEvent = (): void => {}
    const logs = LogDirectory.open({
      random: new Prng(1),
      disk: writeThrough(disk),
      directory: join(lab.directory, `${name}${brokerId}`),
      clock,
      logEvent,
      configFor: () => defaultLogConfig,
    })
    this.#directories.push(logs)
    const manager = new ReplicaManager({
      brokerId,
      clock,
      random: new Prng(brokerId),
      logs,
      controller: this.#controller,
      peers: { fetch: (leader, request) => this.#manager(leader).replicaFetches.fetch(request) },
      config,
      logEvent,
      emit: () => '',
      brokerEpoch: () => this.#epochs.get(brokerId) ?? -1,
    })
    this.#controller.publishers.push(manager)
    this.#managers.set(brokerId, manager)
  }

  #manager(brokerId: BrokerId): ReplicaManager {
    return must(this.#managers.get(brokerId), `broker ${brokerId}`)
  }

  /** Appends with acks=all, and waits until both followers have the records. */
  async append(partitions: readonly AppendPartition[]): Promise<void> {
    const results = await this.#manager(1).produces.append({
      acks: -1,
      timeoutMs: 60_000,
      partitions,
    })
    for (const { errorCode } of results)
      if (errorCode !== errorCodes.NONE) throw new Error(`error ${errorCode}`)
  }

  /** Nothing is synced, because the files are deleted with the lab. */
  async close(): Promise<void> {
    await Promise.all([...this.#managers.values()].map(manager => manager.shutdown()))
    for (const logs of this.#directories) for (const log of logs.logs()) log.abandon()
  }
}

function buildAppendPartition(
  partition: number,
  recordCount: number,
  valueBytes: number,
): AppendPartition {
  const batch = encodeBatch({
    records: Array.from({ length: recordCount }, () => ({
      timestampMs: 1_700_000_000_000,
      value: new Uint8Array(valueBytes).fill(7),
    })),
  })
  return { topicId, partition, batch, header: readBatchHeader(batch, 0) }
}

/** Replicates six partitions, with `batches` batches in flight in each. */
async function replicate(
  lab: BenchmarkEnvironment,
  of: { readonly recordCount: number; readonly valueBytes: number; readonly batches: number },
): Promise<BenchmarkComparison> {
  const partitions = Array.from({ length: 6 }, (_, partition) =>
    buildAppendPartition(partition, of.recordCount, of.valueBytes),
  )
  const trio = new Trio(lab, 'trio', partitions.length)
  await trio.append(partitions)
  const sizeBytes = partitions[0]?.batch.length ?? 0
  const fds = brokerIds.map(id => openSync(join(lab.directory, `naive${id}`), 'w'))
  let position = 0
  return {
    stepBytes: sizeBytes * partitions.length * of.batches,
    stepsMax: Math.ceil((48 * mib) / (sizeBytes * partitions.length * of.batches)),
    ours: async () => {
      const responses: Promise<void>[] = []
      for (let at = 0; at < of.batches; at++)
        for (const part of partitions) responses.push(trio.append([part]))
      await Promise.all(responses)
    },
    naive: () => {
      for (let at = 0; at < of.batches; at++) {
        for (const { batch } of partitions) {
          for (const [index, fd] of fds.entries()) {
            if (index > 0) crc32c(batch)
            writeSync(fd, batch, 0, batch.length, position)
          }
          position += batch.length
        }
      }
    },
    reset: () => {
      position = 0
      for (const fd of fds) ftruncateSync(fd, 0)
    },
    close: async () => {
      for (const fd of fds) closeSync(fd)
      await trio.close()
    },
  }
}

/**
 * Runs `replicate` without files, which leaves a copy for the leader's tail and two followers'
 * checksums.
 */
async function replicateUnwritten(lab: BenchmarkEnvironment): Promise<BenchmarkComparison> {
  const partitions = Array.from({ length: 6 }, (_, partition) =>
    buildAppendPartition(partition, 580, 100),
  )
  const trio = new Trio({ ...lab, disk: discardingDisk(lab.disk) }, 'trio', partitions.length)
  await trio.append(partitions)
  const sizeBytes = partitions[0]?.batch.length ?? 0
  return {
    stepBytes: sizeBytes * partitions.length,
    ours: () => Promise.all(partitions.map(part => trio.append([part]))),
    naive: () => {
      for (const { batch } of partitions) {
        Buffer.from(batch)
        crc32c(batch)
        crc32c(batch)
      }
    },
    close: () => trio.close(),
  }
}

const idleCount = 1000

/**
 * Replicates one small append at a time: by followers that fetch nothing else, and by some that
 * fetch 1,000 more.
 */
async function idle(lab: BenchmarkEnvironment): Promise<BenchmarkComparison> {
  const inMemory = { ...lab, disk: lab.memory }
  const alone = new Trio(inMemory, 'alone', 1)
  const among = new Trio(inMemory, 'among', idleCount + 1)
  const [aloneParts, amongParts] = [
    [buildAppendPartition(0, 1, 100)],
    [buildAppendPartition(0, 1, 100)],
  ]
  await alone.append(aloneParts)
  await among.append(amongParts)
  return {
    stepBytes: 0,
    ours: () => among.append(amongParts),
    naive: () => alone.append(aloneParts),
    close: async () => {
      await alone.close()
      await among.close()
    },
  }
}

const bare = 'fs.writeSync into three files, crc32c for two'

export const measures: readonly Microbenchmark[] = [
  {
    name: 'replicate batches of 64 KiB',
    naive: bare,
    speedupMin: 0.15,
    prepare: lab => replicate(lab, { recordCount: 62, valueBytes: 1024, batches: 2 }),
  },
  {
    name: 'replicate batches of 64 KiB, without the writes',
    naive: 'a copy, crc32c for two',
    speedupMin: 0.2,
    prepare: replicateUnwritten,
  },
  {
    name: 'replicate batches of 1.6 KiB',
    naive: bare,
    speedupMin: 0.12,
    prepare: lab => replicate(lab, { recordCount: 14, valueBytes: 100, batches: 10 }),
  },
  {
    name: `replicate beside ${idleCount.toLocaleString('en')} idle partitions`,
    naive: 'the same without them',
    speedupMin: 0.55,
    prepare: idle,
  },
]
