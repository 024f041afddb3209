import {
  type ClusterErrorCode,
  must,
  inlineThreads,
  type Offset,
  Prng,
  runToCompletion,
  type ServingDisk,
  type Threads,
  writeThrough,
} from '@trimaran/common'
import { flushMicrotasks, SimClock } from '@trimaran/common/testing/sim-clock'
import {
  type BatchHeader,
  encodeBatch,
  encodeMarkerBatch,
  errorCodes,
  forEachBatch,
} from '@trimaran/protocol'
import { expect } from 'vitest'
import { type LogConfig, LogDirectory, type PartitionLog, type ReadLimits } from '@trimaran/log'
import {
  type CrashMode,
  defaultLogConfig,
  type DiskOperation,
  SimDisk,
} from '../../../packages/log/src/testing/index.ts'

export const topicId = 'AAAAAAAAAAAAAAAAAAAAAQ'
export const topicName = 'orders'

export interface BatchOptions {
  readonly count?: number
  readonly valueBytes?: number
  readonly timestampMs?: number
  readonly value?: string
  readonly producerId?: number
  readonly producerEpoch?: number
  readonly baseSequence?: number
  readonly isTransactional?: boolean
  readonly baseOffset?: number
  readonly leaderEpoch?: number
}

export function batch(options: BatchOptions = {}): Uint8Array {
  const records = Array.from({ length: options.count ?? 1 }, (_, number) => ({
    timestampMs: (options.timestampMs ?? 1_700_000_000_000) + number,
    value: options.value
      ? Buffer.from(options.value)
      : new Uint8Array(options.valueBytes ?? 10).fill(number),
  }))
  return encodeBatch({
    records,
    baseOffset: options.baseOffset ?? 0,
    partitionLeaderEpoch: options.leaderEpoch ?? -1,
    producerId: options.producerId ?? -1,
    producerEpoch: options.producerEpoch ?? -1,
    baseSequence: options.baseSequence ?? -1,
    isTransactional: options.isTransactional ?? false,
  })
}

export function marker(options: {
  readonly producerId: number
  readonly producerEpoch?: number
  readonly committed: boolean
  readonly coordinatorEpoch?: number
  readonly timestampMs?: number
}): Uint8Array {
  const { producerId, producerEpoch = 0, coordinatorEpoch = 0, committed: isCommit } = options
  const stored = { producerId, producerEpoch, coordinatorEpoch, isCommit }
  return encodeMarkerBatch(stored, options.timestampMs ?? 1_700_000_000_000)
}

interface BenchOptions {
  config?: Partial<LogConfig>
  seed?: number
  disk?: SimDisk
  pageCacheBytes?: number
  indexBytesMax?: number
  compactionKeyBytesMax?: number
  threads?: Threads
}

/** A data directory with one log, whose process can be stopped, killed and started again. */
export class Bench {
  disk: SimDisk
  clock: SimClock = new SimClock()
  events: { level: string; phrase: string; fields: unknown }[] = []
  readonly flushesMs: number[] = []
  config: LogConfig
  readonly pageCacheBytes: number | undefined
  readonly indexBytesMax: number | undefined
  readonly compactionKeyBytesMax: number | undefined
  readonly threads: Threads
  directory!: LogDirectory
  /** `disk` as the open directory sees it. */
  servingDisk!: ServingDisk

  constructor(options: BenchOptions = {}) {
    this.pageCacheBytes = options.pageCacheBytes
    this.indexBytesMax = options.indexBytesMax
    this.compactionKeyBytesMax = options.compactionKeyBytesMax
    this.threads = options.threads ?? inlineThreads
    this.disk = options.disk ?? new SimDisk({ random: new Prng(options.seed ?? 1) })
    this.config = { ...defaultLogConfig, ...options.config }
    this.open()
  }

  open(): void {
    this.clock.clearTimers()
    this.servingDisk = writeThrough(this.disk)
    this.directory = LogDirectory.open({
      random: new Prng(1),
      disk: this.servingDisk,
      directory: 'data',
      clock: this.clock,
      threads: this.threads,
      configFor: () => this.config,
      ...(this.pageCacheBytes !== undefined && { pageCacheBytes: this.pageCacheBytes }),
      ...(this.indexBytesMax !== undefined && { indexBytesMax: this.indexBytesMax }),
      compactionKeyBytesMax: () => this.compactionKeyBytesMax ?? 128 * 1024 * 1024,
      flushed: elapsedMs => this.flushesMs.push(elapsedMs),
      logEvent: (level, phrase, fields) => this.events.push({ level, phrase, fields }),
    })
  }

  get log(): PartitionLog {
    return (
      this.directory.log(topicId, 0) ??
      this.directory.create({ topicId, topicName, partition: 0, config: this.config })
    )
  }

  get logDirectory(): string {
    return `data/${topicName}-0`
  }

  /** Stops cleanly and starts again. The power may fail in between. */
  async restart(mode: CrashMode = 'process'): Promise<void> {
    await this.directory.close({ brokerEpoch: 7 })
    this.kill(mode)
  }

  kill(mode: CrashMode): void {
    this.disk.crash(mode)
    this.open()
  }

  path(baseOffset = 0, kind = 'log'): string {
    return `${this.logDirectory}/${String(baseOffset).padStart(20, '0')}.${kind}`
  }

  /** Returns the names in the data directory, without those that begin with a dot. */
  listed(): string[] {
    return this.disk.list('data').filter(name => !name.startsWith('.'))
  }

  checkpointHighWatermark(offset: Offset): void {
    this.directory.setHighWatermark({ topicName, partition: 0, offset })
    runToCompletion(this.directory.checkpointHighWatermarksInSteps())
  }

  count(counted: DiskOperation): () => number {
    let count = 0
    this.disk.fault = operation => {
      if (operation === counted) count++
      return null
    }
    return () => count
  }

  append(options: BatchOptions = {}, leaderEpoch = 0): Offset {
    return this.appendBytes(batch(options), leaderEpoch)
  }

  appendMany(count: number, options: BatchOptions = {}): void {
    for (let number = 0; number < count; number++) this.append(options)
  }

  appendBytes(bytes: Uint8Array, leaderEpoch: number): Offset {
    const result = this.log.appendAsLeader(bytes, leaderEpoch)
    if (result.kind === 'rejected') throw new Error(result.errorMessage)
    return result.baseOffset
  }

  read(offset: Offset, limits: Partial<ReadLimits> = {}): Uint8Array {
    const endOffset = this.log.logEndOffset
    return this.log.read(offset, { maxBytes: 100_000, endOffset, minOneBatch: false, ...limits })
  }

  readAll(): Uint8Array {
    const parts: Uint8Array[] = []
    let offset = this.log.logStartOffset
    while (offset < this.log.logEndOffset) {
      const bytes = this.read(offset, { maxBytes: 1_000_000, minOneBatch: true })
      parts.push(bytes)
      offset = must(headersIn(bytes).at(-1), `there is a batch at ${offset}`).lastOffset + 1
    }
    return Buffer.concat(parts)
  }
}

/** Makes a log with ten batches of 100 bytes, five of them in a sealed segment. */
export function tenBatches(options: BenchOptions = {}): Bench {
  const bench = new Bench(options)
  bench.appendMany(5, { valueBytes: 32 })
  bench.log.roll()
  bench.appendMany(5, { valueBytes: 32 })
  expect(bench.disk.content(bench.path()).length).toBe(500)
  return bench
}

/** Expires all producers without an open transaction, which takes two checks. */
export function forgetProducers({ log }: Bench): void {
  for (const nowWallMs of [2e15, 3e15]) log.expireProducers(nowWallMs)
}

export function headersIn(bytes: Uint8Array): BatchHeader[] {
  const headers: BatchHeader[] = []
  expect(forEachBatch(bytes, header => headers.push(header))).toBe(bytes.length)
  return headers
}

export const errorWith = (code: ClusterErrorCode) => expect.objectContaining({ code })

export const rejected = (name: keyof typeof errorCodes) => ({
  kind: 'rejected',
  errorCode: errorCodes[name],
})

class Stop extends Error {}

/**
 * Runs `work` up to its disk operation number `stopAt`, then crashes. Returns false if the work
 * ended before.
 */
export async function crashAt(
  disk: SimDisk,
  { stopAt, mode }: { stopAt: number; mode: CrashMode },
  work: () => unknown,
): Promise<boolean> {
  let operations = 0
  disk.fault = () => {
    if (operations++ >= stopAt) throw new Stop()
    return null
  }
  try {
    await work()
  } catch (error) {
    if (!(error instanceof Stop)) throw error
  }
  await flushMicrotasks()
  disk.crash(mode)
  disk.fault = () => null
  return operations > stopAt
}

/**
 * Runs random histories, and returns the last steps of the first that fails. SEED and SEEDS choose
 * other seeds.
 */
export async function firstFailure(
  counts: { seeds: number; steps: number; firstSeed?: number },
  begin: (seed: number) => { bench: Bench; trace: string[]; step(): Promise<void> },
): Promise<string | null> {
  const seeds = Number(process.env['SEEDS'] ?? counts.seeds)
  const firstSeed = Number(process.env['SEED'] ?? counts.firstSeed ?? 1)
  for (let seed = firstSeed; seed < firstSeed + seeds; seed++) {
    const history = begin(seed)
    try {
      for (let step = 0; step < counts.steps; step++) await history.step()
      await flushMicrotasks()
    } catch (error) {
      const events = history.bench.events.slice(-4).map(event => JSON.stringify(event))
      const cause = error instanceof Error ? error.stack : String(error)
      return [`seed ${seed}`, ...history.trace.slice(-25), ...events, cause].join('\n')
    }
  }
  return null
}
