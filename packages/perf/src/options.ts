import { existsSync } from 'node:fs'
import { compressions, type Compression } from '@trimaran/protocol'
import { parseBootstrap, ClientError, type ClientSecurity } from '@trimaran/client'

/** Says what every load needs: the cluster, the threads, the duration. */
export interface LoadOptions {
  readonly bootstrapServers: string
  readonly clientId?: string
  /** TLS and a login, as `clientSecurityOf` of `trimaran/client` makes them. */
  readonly security?: ClientSecurity | undefined
  /** Threads that carry the load. The calling thread only adds up. */
  readonly workers?: number
  /** Ends the load early; the report then says `aborted`. */
  readonly signal?: AbortSignal
  /** This is called once a second. */
  readonly onProgress?: (progress: Progress) => void
}

/** Says what has moved since the last report. */
export interface Progress {
  readonly elapsedMs: number
  /** Records and bytes since the last report. */
  readonly records: number
  readonly bytes: number
  readonly recordsPerSecond: number
  /** An MB has 1024 × 1024 bytes here, as in Kafka's own tools. */
  readonly megabytesPerSecond: number
  readonly averageMs: number
  readonly maxMs: number
}

/** A load of producers: what is written, how fast, and for how long. */
export interface ProduceOptions extends LoadOptions {
  readonly topic: string
  /** By default the load writes to all partitions of the topic. */
  readonly partitions?: readonly number[]
  /** Length of values that are random letters. The other choice is `payloadFile`. */
  readonly recordSizeBytes?: number
  /** This file has one value per line. Records take the values in turn. */
  readonly payloadFile?: string
  /** What stands between the values in the file, if not the end of a line. */
  readonly payloadDelimiter?: string
  /** The schedule sends this many records per second. With −1 they go as fast as they are acknowledged. */
  readonly throughput?: number
  readonly numRecords?: number
  /** The duration counts from the end of the warm-up. */
  readonly durationMs?: number
  readonly warmUpMs?: number
  readonly acks?: -1 | 0 | 1
  /** Idempotence is on by default with acks −1. */
  readonly idempotence?: boolean
  readonly compression?: Compression
  readonly batchBytes?: number
  readonly lingerMs?: number
  /** Requests under way per connection. */
  readonly maxInFlight?: number
  /** Batches per request, at most one per partition; by default from every partition that has one. */
  readonly partitionsPerRequest?: number
  /** Number of producers, each with its own connections and producer id. */
  readonly producers?: number
  /** With a throughput, `sticky` fills one batch at a time (KIP-794); `round-robin` changes partition per record. */
  readonly partitioner?: 'sticky' | 'round-robin'
  readonly requestTimeoutMs?: number
  /** A batch that is not acknowledged by then ends the load. */
  readonly deliveryTimeoutMs?: number
  readonly retryBackoffMs?: number
  /**
   * One producer writes in transactions under this id, and commits each after `durationMs`. It has one batch under way
   * per partition, whatever `maxInFlight`, `lingerMs` and `partitioner` say.
   */
  readonly transactions?: {
    readonly id: string
    readonly durationMs: number
    readonly timeoutMs?: number
  }
}

/** A load of consumers: what is read, and for how long. */
export interface ConsumeOptions extends LoadOptions {
  readonly topics: readonly string[]
  /** Without a group, one consumer reads all partitions. */
  readonly group?: string
  readonly members?: number
  /** Begin at the oldest record instead of the end. A group begins where it has committed, if it has. */
  readonly fromBeginning?: boolean
  readonly numRecords?: number
  readonly durationMs?: number
  /** Reads up to the end of every partition as it was when reading began. */
  readonly untilEnd?: boolean
  readonly fetchMaxBytes?: number
  readonly partitionMaxBytes?: number
  readonly fetchMinBytes?: number
  readonly fetchMaxWaitMs?: number
}

/** A load whose records are followed from the producer to the consumer. */
export interface EndToEndOptions extends Omit<
  ProduceOptions,
  'workers' | 'producers' | 'payloadFile' | 'throughput' | 'transactions'
> {
  readonly throughput: number
  readonly fetchMaxWaitMs?: number
}

const wrong = (text: string): never => {
  throw new ClientError(text, { kind: 'badOption' })
}

function whole(name: string, value: number | undefined, min: number, max = 2 ** 31 - 1): void {
  if (value === undefined) return
  if (!Number.isInteger(value) || value < min || value > max)
    wrong(`${name} must be a whole number from ${min} to ${max}, not ${value}.`)
}

/** Brokers take no larger batches (socket.request.max.bytes is 100 MiB, message.max.bytes 1 MiB). */
const batchBytesMax = 64 * 1024 * 1024
/** More threads would only compete for the processor. */
const workersMax = 64

function checkLoad(options: LoadOptions): void {
  parseBootstrap(options.bootstrapServers)
  whole('workers', options.workers, 1, workersMax)
}

type WithoutDefault =
  | 'security'
  | 'partitions'
  | 'recordSizeBytes'
  | 'payloadFile'
  | 'numRecords'
  | 'durationMs'
  | 'transactions'
export type CheckedProduce = Required<
  Omit<ProduceOptions, 'signal' | 'onProgress' | WithoutDefault>
> &
  Pick<ProduceOptions, WithoutDefault>

/** @throws ClientError that says which option is wrong, and why */
export function checkProduce(options: ProduceOptions): CheckedProduce {
  checkLoad(options)
  const { signal: _, onProgress: __, ...plain } = options
  const acks = options.acks ?? -1
  const checked: CheckedProduce = {
    clientId: 'trimaran-perf',
    workers: 1,
    payloadDelimiter: '\n',
    throughput: -1,
    warmUpMs: 0,
    acks,
    idempotence: acks === -1,
    compression: 'none',
    batchBytes: 16_384,
    lingerMs: 0,
    maxInFlight: 5,
    partitionsPerRequest: 1_000_000,
    producers: 1,
    partitioner: 'sticky',
    requestTimeoutMs: 30_000,
    deliveryTimeoutMs: 120_000,
    retryBackoffMs: 100,
    ...plain,
  }
  checkSizes(checked)
  checkTransactions(checked)
  checkEnd('numRecords or durationMs', checked.numRecords, checked.durationMs)
  if (![-1, 0, 1].includes(acks)) wrong(`acks must be -1, 0 or 1, not ${acks}.`)
  if (!compressions.includes(checked.compression))
    wrong(`compression must be one of ${compressions.join(', ')}, not ${checked.compression}.`)
  if (checked.idempotence && acks !== -1) wrong('idempotence needs acks -1 (all).')
  if (checked.idempotence && checked.maxInFlight > 5)
    wrong('idempotence allows 5 requests in flight at most; brokers remember no more batches.')
  const { throughput } = checked
  if (throughput !== -1 && !(Number.isFinite(throughput) && throughput > 0))
    wrong(`throughput must be -1 (unlimited) or above 0, not ${throughput}.`)
  if (checked.workers > checked.producers)
    wrong(`${checked.workers} workers need at least as many producers, not ${checked.producers}.`)
  return checked
}

function checkSizes(checked: CheckedProduce): void {
  const { recordSizeBytes, payloadFile } = checked
  whole('recordSizeBytes', recordSizeBytes, 1, batchBytesMax)
  whole('numRecords', checked.numRecords, 1, Number.MAX_SAFE_INTEGER)
  whole('durationMs', checked.durationMs, 1)
  whole('warmUpMs', checked.warmUpMs, 0)
  whole('batchBytes', checked.batchBytes, 1, batchBytesMax)
  whole('lingerMs', checked.lingerMs, 0)
  whole('maxInFlight', checked.maxInFlight, 1, 1000)
  whole('partitionsPerRequest', checked.partitionsPerRequest, 1)
  whole('producers', checked.producers, 1, 10_000)
  whole('requestTimeoutMs', checked.requestTimeoutMs, 1)
  whole('deliveryTimeoutMs', checked.deliveryTimeoutMs, 1)
  whole('retryBackoffMs', checked.retryBackoffMs, 0)
  if (recordSizeBytes === undefined && payloadFile === undefined)
    wrong('recordSizeBytes or payloadFile is needed.')
  if (recordSizeBytes !== undefined && payloadFile !== undefined)
    wrong('recordSizeBytes and payloadFile exclude each other.')
  if (checked.payloadDelimiter === '') wrong('payloadDelimiter must not be empty.')
  if (payloadFile !== undefined && !existsSync(payloadFile))
    wrong(`There is no file ${payloadFile} to take payloads from.`)
}

function checkTransactions({ transactions, idempotence, producers }: CheckedProduce): void {
  if (transactions === undefined) return
  if (transactions.id === '') wrong('The transactional id must not be empty.')
  whole('transactions.durationMs', transactions.durationMs, 1)
  whole('transactions.timeoutMs', transactions.timeoutMs, 1)
  if (!idempotence) wrong('transactions need idempotence and acks -1 (all).')
  if (producers > 1) wrong(`A transactional id is for one producer, not for ${producers}.`)
}

function checkEnd(what: string, ...ends: readonly (number | boolean | undefined)[]): void {
  if (ends.every(end => end === undefined || end === false))
    wrong(`The load has no end: ${what} is needed.`)
}

export type CheckedConsume = Required<
  Omit<ConsumeOptions, 'signal' | 'onProgress' | 'security' | 'group' | 'numRecords' | 'durationMs'>
> &
  Pick<ConsumeOptions, 'security' | 'group' | 'numRecords' | 'durationMs'>

/** @throws ClientError that says which option is wrong, and why */
export function checkConsume(options: ConsumeOptions): CheckedConsume {
  checkLoad(options)
  const { signal: _, onProgress: __, ...plain } = options
  const checked: CheckedConsume = {
    clientId: 'trimaran-perf',
    workers: 1,
    members: 1,
    fromBeginning: false,
    untilEnd: false,
    fetchMaxBytes: 50 * 1024 * 1024,
    partitionMaxBytes: 1024 * 1024,
    fetchMinBytes: 1,
    fetchMaxWaitMs: 500,
    ...plain,
  }
  if (checked.topics.length === 0) wrong('topics must name at least one topic.')
  if (checked.group === undefined && checked.members > 1)
    wrong('members need a group; one consumer reads by assignment.')
  if (checked.group === undefined && checked.workers > 1)
    wrong('workers above 1 need a group; one consumer reads by assignment.')
  whole('members', checked.members, 1, 10_000)
  if (checked.workers > checked.members)
    wrong(`${checked.workers} workers need at least as many members, not ${checked.members}.`)
  whole('numRecords', checked.numRecords, 1, Number.MAX_SAFE_INTEGER)
  whole('durationMs', checked.durationMs, 1)
  whole('fetchMaxBytes', checked.fetchMaxBytes, 1)
  whole('partitionMaxBytes', checked.partitionMaxBytes, 1)
  whole('fetchMinBytes', checked.fetchMinBytes, 0)
  whole('fetchMaxWaitMs', checked.fetchMaxWaitMs, 0)
  checkEnd(
    'numRecords, durationMs or untilEnd',
    checked.numRecords,
    checked.durationMs,
    checked.untilEnd,
  )
  return checked
}

/** Each value begins with eight bytes that mark the run, and eight with the time. */
export const stampBytes = 16

export type CheckedEndToEnd = CheckedProduce & { readonly fetchMaxWaitMs: number }

/** @throws ClientError that says which option is wrong, and why */
export function checkEndToEnd(options: EndToEndOptions): CheckedEndToEnd {
  const checked = checkProduce(options)
  if (checked.throughput === -1)
    wrong('throughput must be above 0: latency without a schedule is that of a queue.')
  if (checked.acks === 0) wrong('acks must not be 0: there would be no acknowledgement to measure.')
  if ((checked.recordSizeBytes ?? 0) < stampBytes)
    wrong(`recordSizeBytes must be at least ${stampBytes}: the value carries its time.`)
  whole('fetchMaxWaitMs', options.fetchMaxWaitMs, 0)
  return { ...checked, fetchMaxWaitMs: options.fetchMaxWaitMs ?? 500 }
}
