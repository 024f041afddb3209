import { existsSync } from 'node:fs'
import { compressions, type Compression } from '@trimaran/protocol'
import { parseBootstrap, ClientError, type ClientSecurity } from '@trimaran/client'

/** The options common to all load tests. */
export interface LoadOptions {
  readonly bootstrapServers: string
  readonly clientId?: string
  /** TLS and SASL settings from `clientSecurityOf` in `trimaran/client`. */
  readonly security?: ClientSecurity | undefined
  /** The number of worker threads. The calling thread only aggregates results. */
  readonly workers?: number
  /** Stops the test early. The report then has `aborted` set. */
  readonly signal?: AbortSignal
  /** Called once a second. */
  readonly onProgress?: (progress: Progress) => void
}

/** Throughput and latency since the previous progress report. */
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

/** The options of a producer load test. */
export interface ProduceOptions extends LoadOptions {
  readonly topic: string
  /** By default the load writes to all partitions of the topic. */
  readonly partitions?: readonly number[]
  /** The size of randomly generated values. Mutually exclusive with `payloadFile`. */
  readonly recordSizeBytes?: number
  /** A file with one value per line. Records cycle through the values. */
  readonly payloadFile?: string
  /** The delimiter between values in the file. The default is a newline. */
  readonly payloadDelimiter?: string
  /** The target rate in records per second, or −1 for unlimited. */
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
  /** The maximum number of in-flight requests per connection. */
  readonly maxInFlight?: number
  /**
   * The most batches in one request, which has at most one per partition. By default, a request
   * includes every partition that has a batch ready.
   */
  readonly partitionsPerRequest?: number
  /** Number of producers, each with its own connections and producer id. */
  readonly producers?: number
  /**
   * Applies only at a fixed rate. `sticky` fills one batch before it changes partition (KIP-794),
   * and `round-robin` changes partition for each record.
   */
  readonly partitioner?: 'sticky' | 'round-robin'
  readonly requestTimeoutMs?: number
  /** The test fails if a batch is not acknowledged within this time. */
  readonly deliveryTimeoutMs?: number
  readonly retryBackoffMs?: number
  /**
   * Uses one transactional producer, which commits every `durationMs`. It has one in-flight batch
   * per partition and ignores `maxInFlight`, `lingerMs` and `partitioner`.
   */
  readonly transactions?: {
    readonly id: string
    readonly durationMs: number
    readonly timeoutMs?: number
  }
}

/** The options of a consumer load test. */
export interface ConsumeOptions extends LoadOptions {
  readonly topics: readonly string[]
  /** Without a group, one consumer reads all partitions. */
  readonly group?: string
  readonly members?: number
  /**
   * Starts at the earliest offset instead of the latest. Committed group offsets take precedence.
   */
  readonly fromBeginning?: boolean
  readonly numRecords?: number
  readonly durationMs?: number
  /** Stops at the end offsets that the partitions had when the test started. */
  readonly untilEnd?: boolean
  readonly fetchMaxBytes?: number
  readonly partitionMaxBytes?: number
  readonly fetchMinBytes?: number
  readonly fetchMaxWaitMs?: number
}

/** The options of an end-to-end latency test. */
export interface EndToEndOptions extends Omit<
  ProduceOptions,
  'workers' | 'producers' | 'payloadFile' | 'throughput' | 'transactions'
> {
  readonly throughput: number
  readonly fetchMaxWaitMs?: number
}

const fail = (text: string): never => {
  throw new ClientError(text, { kind: 'badOption' })
}

function requireInteger(
  name: string,
  value: number | undefined,
  min: number,
  max = 2 ** 31 - 1,
): void {
  if (value === undefined) return
  if (!Number.isInteger(value) || value < min || value > max)
    fail(`${name} must be a whole number from ${min} to ${max}, not ${value}.`)
}

/** Brokers reject larger batches (socket.request.max.bytes is 100 MiB, message.max.bytes 1 MiB). */
const batchBytesMax = 64 * 1024 * 1024
/** More threads would only compete for CPU. */
const workersMax = 64

function checkLoad(options: LoadOptions): void {
  parseBootstrap(options.bootstrapServers)
  requireInteger('workers', options.workers, 1, workersMax)
}

type WithoutDefault =
  | 'security'
  | 'partitions'
  | 'recordSizeBytes'
  | 'payloadFile'
  | 'numRecords'
  | 'durationMs'
  | 'transactions'
export type ValidatedProduceOptions = Required<
  Omit<ProduceOptions, 'signal' | 'onProgress' | WithoutDefault>
> &
  Pick<ProduceOptions, WithoutDefault>

/** @throws ClientError naming the invalid option */
export function checkProduce(options: ProduceOptions): ValidatedProduceOptions {
  checkLoad(options)
  const { signal: _, onProgress: __, ...plain } = options
  const acks = options.acks ?? -1
  const validated: ValidatedProduceOptions = {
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
  checkSizes(validated)
  checkTransactions(validated)
  requireStopCondition('numRecords or durationMs', validated.numRecords, validated.durationMs)
  if (![-1, 0, 1].includes(acks)) fail(`acks must be -1, 0 or 1, not ${acks}.`)
  if (!compressions.includes(validated.compression))
    fail(`compression must be one of ${compressions.join(', ')}, not ${validated.compression}.`)
  if (validated.idempotence && acks !== -1) fail('idempotence needs acks -1 (all).')
  if (validated.idempotence && validated.maxInFlight > 5)
    fail(
      'idempotence allows at most 5 requests in flight, because brokers track only the last 5 batches.',
    )
  const { throughput } = validated
  if (throughput !== -1 && !(Number.isFinite(throughput) && throughput > 0))
    fail(`throughput must be -1 (unlimited) or above 0, not ${throughput}.`)
  if (validated.workers > validated.producers)
    fail(
      `${validated.workers} workers need at least as many producers, not ${validated.producers}.`,
    )
  return validated
}

function checkSizes(validated: ValidatedProduceOptions): void {
  const { recordSizeBytes, payloadFile } = validated
  requireInteger('recordSizeBytes', recordSizeBytes, 1, batchBytesMax)
  requireInteger('numRecords', validated.numRecords, 1, Number.MAX_SAFE_INTEGER)
  requireInteger('durationMs', validated.durationMs, 1)
  requireInteger('warmUpMs', validated.warmUpMs, 0)
  requireInteger('batchBytes', validated.batchBytes, 1, batchBytesMax)
  requireInteger('lingerMs', validated.lingerMs, 0)
  requireInteger('maxInFlight', validated.maxInFlight, 1, 1000)
  requireInteger('partitionsPerRequest', validated.partitionsPerRequest, 1)
  requireInteger('producers', validated.producers, 1, 10_000)
  requireInteger('requestTimeoutMs', validated.requestTimeoutMs, 1)
  requireInteger('deliveryTimeoutMs', validated.deliveryTimeoutMs, 1)
  requireInteger('retryBackoffMs', validated.retryBackoffMs, 0)
  if (recordSizeBytes === undefined && payloadFile === undefined)
    fail('recordSizeBytes or payloadFile is required.')
  if (recordSizeBytes !== undefined && payloadFile !== undefined)
    fail('recordSizeBytes and payloadFile are mutually exclusive.')
  if (validated.payloadDelimiter === '') fail('payloadDelimiter must not be empty.')
  if (payloadFile !== undefined && !existsSync(payloadFile))
    fail(`The payload file ${payloadFile} does not exist.`)
}

function checkTransactions({
  transactions,
  idempotence,
  producers,
}: ValidatedProduceOptions): void {
  if (transactions === undefined) return
  if (transactions.id === '') fail('The transactional id must not be empty.')
  requireInteger('transactions.durationMs', transactions.durationMs, 1)
  requireInteger('transactions.timeoutMs', transactions.timeoutMs, 1)
  if (!idempotence) fail('transactions need idempotence and acks -1 (all).')
  if (producers > 1) fail(`A transactional id requires a single producer, not ${producers}.`)
}

function requireStopCondition(
  optionNames: string,
  ...ends: readonly (number | boolean | undefined)[]
): void {
  if (ends.every(end => end === undefined || end === false))
    fail(`The test needs a stop condition: set ${optionNames}.`)
}

export type ValidatedConsumeOptions = Required<
  Omit<ConsumeOptions, 'signal' | 'onProgress' | 'security' | 'group' | 'numRecords' | 'durationMs'>
> &
  Pick<ConsumeOptions, 'security' | 'group' | 'numRecords' | 'durationMs'>

/** @throws ClientError naming the invalid option */
export function checkConsume(options: ConsumeOptions): ValidatedConsumeOptions {
  checkLoad(options)
  const { signal: _, onProgress: __, ...plain } = options
  const validated: ValidatedConsumeOptions = {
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
  if (validated.topics.length === 0) fail('topics must name at least one topic.')
  if (validated.group === undefined && validated.members > 1) fail('members above 1 need a group.')
  if (validated.group === undefined && validated.workers > 1) fail('workers above 1 need a group.')
  requireInteger('members', validated.members, 1, 10_000)
  if (validated.workers > validated.members)
    fail(`${validated.workers} workers need at least as many members, not ${validated.members}.`)
  requireInteger('numRecords', validated.numRecords, 1, Number.MAX_SAFE_INTEGER)
  requireInteger('durationMs', validated.durationMs, 1)
  requireInteger('fetchMaxBytes', validated.fetchMaxBytes, 1)
  requireInteger('partitionMaxBytes', validated.partitionMaxBytes, 1)
  requireInteger('fetchMinBytes', validated.fetchMinBytes, 0)
  requireInteger('fetchMaxWaitMs', validated.fetchMaxWaitMs, 0)
  requireStopCondition(
    'numRecords, durationMs or untilEnd',
    validated.numRecords,
    validated.durationMs,
    validated.untilEnd,
  )
  return validated
}

/** Each end-to-end value starts with an 8-byte run id and an 8-byte timestamp. */
export const valuePrefixBytes = 16

export type ValidatedEndToEndOptions = ValidatedProduceOptions & { readonly fetchMaxWaitMs: number }

/** @throws ClientError naming the invalid option */
export function checkEndToEnd(options: EndToEndOptions): ValidatedEndToEndOptions {
  const validated = checkProduce(options)
  if (validated.throughput === -1)
    fail('throughput must be above 0: at an unlimited rate, latency would only measure queueing.')
  if (validated.acks === 0)
    fail('acks must not be 0: there would be no acknowledgement to measure.')
  if ((validated.recordSizeBytes ?? 0) < valuePrefixBytes)
    fail(`recordSizeBytes must be at least ${valuePrefixBytes}: each value contains a timestamp.`)
  requireInteger('fetchMaxWaitMs', options.fetchMaxWaitMs, 0)
  return { ...validated, fetchMaxWaitMs: options.fetchMaxWaitMs ?? 500 }
}
