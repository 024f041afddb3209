import { c as Compression } from "./types-index3.js";
/** A histogram as threads send it to each other. */
interface HistogramData {
  readonly buckets: Float64Array;
  readonly count: number;
  readonly sumMs: number;
  readonly maxMs: number;
}
/** A summary of many latencies. */
interface LatencySummary {
  readonly count: number;
  readonly averageMs: number;
  readonly p50Ms: number;
  readonly p95Ms: number;
  readonly p99Ms: number;
  readonly p999Ms: number;
  readonly maxMs: number;
}
/** Holds any number of latencies in 25 KiB. The buckets are log-linear, and percentiles are at most 0.4 % off. */
export declare class LatencyHistogram {
  #private;
  get count(): number;
  get sumMs(): number;
  /** Counts `times` records that all had this latency. */
  record(latencyMs: number, times?: number): void;
  merge(other: HistogramData): void;
  data(): HistogramData;
  /** Returns 0 if the histogram is empty. */
  percentileMs(percent: number): number;
  summary(): LatencySummary;
}
/** Says what every load needs: the cluster, the threads, the duration. */
interface LoadOptions {
  readonly bootstrapServers: string;
  readonly clientId?: string;
  /** Threads that carry the load. The calling thread only adds up. */
  readonly workers?: number;
  /** Ends the load early; the report then says `aborted`. */
  readonly signal?: AbortSignal;
  /** This is called once a second. */
  readonly onProgress?: (progress: Progress) => void;
}
/** Says what has moved since the last report. */
interface Progress {
  readonly elapsedMs: number;
  /** Records and bytes since the last report. */
  readonly records: number;
  readonly bytes: number;
  readonly recordsPerSecond: number;
  /** An MB has 1024 × 1024 bytes here, as in Kafka's own tools. */
  readonly megabytesPerSecond: number;
  readonly averageMs: number;
  readonly maxMs: number;
}
/** A load of producers: what is written, how fast, and for how long. */
interface ProduceOptions extends LoadOptions {
  readonly topic: string;
  /** By default the load writes to all partitions of the topic. */
  readonly partitions?: readonly number[];
  /** Length of values that are random letters. The other choice is `payloadFile`. */
  readonly recordSizeBytes?: number;
  /** This file has one value per line. Records take the values in turn. */
  readonly payloadFile?: string;
  /** What stands between the values in the file, if not the end of a line. */
  readonly payloadDelimiter?: string;
  /** The schedule sends this many records per second. With −1 they go as fast as they are acknowledged. */
  readonly throughput?: number;
  readonly numRecords?: number;
  /** The duration counts from the end of the warm-up. */
  readonly durationMs?: number;
  readonly warmUpMs?: number;
  readonly acks?: -1 | 0 | 1;
  /** Idempotence is on by default with acks −1. */
  readonly idempotence?: boolean;
  readonly compression?: Compression;
  readonly batchBytes?: number;
  readonly lingerMs?: number;
  /** Requests under way per connection. */
  readonly maxInFlight?: number;
  /** Batches per request, at most one per partition; by default from every partition that has one. */
  readonly partitionsPerRequest?: number;
  /** Number of producers, each with its own connections and producer id. */
  readonly producers?: number;
  /** With a throughput, `sticky` fills one batch at a time (KIP-794); `round-robin` changes partition per record. */
  readonly partitioner?: 'sticky' | 'round-robin';
  readonly requestTimeoutMs?: number;
  /** A batch that is not acknowledged by then ends the load. */
  readonly deliveryTimeoutMs?: number;
  readonly retryBackoffMs?: number;
  /**
   * One producer writes in transactions under this id, and commits each after `durationMs`. It has one batch under way
   * per partition, whatever `maxInFlight`, `lingerMs` and `partitioner` say.
   */
  readonly transactions?: {
    readonly id: string;
    readonly durationMs: number;
    readonly timeoutMs?: number;
  };
}
/** A load of consumers: what is read, and for how long. */
interface ConsumeOptions extends LoadOptions {
  readonly topics: readonly string[];
  /** Without a group, one consumer reads all partitions. */
  readonly group?: string;
  readonly members?: number;
  /** Begin at the oldest record instead of the end. A group begins where it has committed, if it has. */
  readonly fromBeginning?: boolean;
  readonly numRecords?: number;
  readonly durationMs?: number;
  /** Reads up to the end of every partition as it was when reading began. */
  readonly untilEnd?: boolean;
  readonly fetchMaxBytes?: number;
  readonly partitionMaxBytes?: number;
  readonly fetchMinBytes?: number;
  readonly fetchMaxWaitMs?: number;
}
/** A load whose records are followed from the producer to the consumer. */
interface EndToEndOptions extends Omit<ProduceOptions, 'workers' | 'producers' | 'payloadFile' | 'throughput' | 'transactions'> {
  readonly throughput: number;
  readonly fetchMaxWaitMs?: number;
}
/** An MB has 1024 × 1024 bytes here, as in Kafka's own tools. */
export declare const MEGABYTE: number;
/** Records and bytes in the measured time. */
interface Moved {
  /** These records were acknowledged, or read, in the measured time. */
  readonly records: number;
  /** Bytes of the produced values, or of the stored batches that were read. */
  readonly bytes: number;
  readonly elapsedMs: number;
  readonly recordsPerSecond: number;
  readonly megabytesPerSecond: number;
}
/** What every load reports. */
interface LoadReport extends Moved {
  /** This counts the whole run, the warm-up included. */
  readonly totalRecords: number;
  readonly totalBytes: number;
  readonly requests: number;
  /** What went wrong and was tried again, by the error's name. */
  readonly errors: Readonly<Record<string, number>>;
  /** Brokers asked the client to wait this long because of quotas. */
  readonly throttledMs: number;
  /** The load was ended by its signal. */
  readonly aborted: boolean;
  /** Processor time of the threads that carried the load, over the whole run. */
  readonly cpuMs: number;
}
/** The result of a load of producers. */
interface ProduceReport extends LoadReport {
  /** Batches that were sent again. */
  readonly retries: number;
  /** The time from when a record was due, or else from when its batch was sent, to its acknowledgement. */
  readonly latency: LatencySummary;
}
/** The result of a load of consumers. */
interface ConsumeReport extends LoadReport {
  /** The time from the first fetch to the first record; null if nothing was read. */
  readonly firstRecordMs: number | null;
  /** The time from the first join until every member had its partitions, or null if no group formed. */
  readonly groupFormedMs: number | null;
}
/** The result of a load whose records were followed to the consumer. */
interface EndToEndReport extends LoadReport {
  readonly retries: number;
  readonly acknowledged: LatencySummary;
  /** The time from when a record was due until it was read. */
  readonly endToEnd: LatencySummary;
}
/**
 * Produces to a topic of any Kafka cluster. Resolves with what was acknowledged, also if the load was aborted.
 * @throws ClientError if an option is wrong, the topic does not exist, or the cluster refuses for good
 */
export declare function runProduce(options: ProduceOptions): Promise<ProduceReport>;
/**
 * Reads topics of any Kafka cluster, alone or as a group; records are counted, not looked at.
 * @throws ClientError as `runProduce`
 */
export declare function runConsume(options: ConsumeOptions): Promise<ConsumeReport>;
/**
 * Produces records by a schedule, reads them back, and reports both latencies.
 * @throws ClientError as `runProduce`; Error if an acknowledged record cannot be read
 */
export declare function runEndToEnd(options: EndToEndOptions): Promise<EndToEndReport>;
export type { ConsumeOptions, ConsumeReport, EndToEndOptions, EndToEndReport, HistogramData, LatencySummary, LoadOptions, LoadReport, Moved, ProduceOptions, ProduceReport, Progress };