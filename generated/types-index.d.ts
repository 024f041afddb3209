/**
 * All ports to the outside. Production and simulator implement the same interfaces and pass the same conformance
 * suites; nothing else in a pure package can be nondeterministic.
 */
interface Clock {
  /** Milliseconds since an arbitrary start, fractions allowed; never goes back. Deadlines and leases use it. */
  monotonicMs(): number;
  /** Whole Unix milliseconds. Only timestamps and retention use it. */
  wallMs(): number;
  /** Calls `wake` once, at or after the monotonic `deadlineMs`; the result cancels it. */
  wakeAt(deadlineMs: number, wake: () => void): () => void;
}
interface Random {
  /** Returns a whole number, both ends included. */
  between(min: number, max: number): number;
  bytes(count: number): Uint8Array;
}
/**
 * Files. Changes are synchronous, so that nothing can interleave; a node that serves has a disk that shows them at once
 * and makes them off the event loop. It reads only with the calls that end in `Later`. Paths use `/`; relative ones are
 * under the disk's root. Failures are ClusterError DISK_FULL or DISK_FAILED.
 */
interface Disk {
  open(path: string, options?: OpenOptions): DiskFile;
  exists(path: string): boolean;
  /** Returns the names in a directory, sorted; empty if there is none, or a file. */
  list(directory: string): readonly string[];
  /** Creates the directory and its parents, unless it exists. */
  makeDirectory(directory: string): void;
  rename(from: string, to: string): void;
  removeFile(path: string): void;
  removeDirectory(directory: string): Promise<void>;
  readFile(path: string): Uint8Array;
  /** Reads the file as it is at the call, off the event loop. Absent if `readFile` never waits. */
  readFileLater?(path: string): Promise<Uint8Array>;
  /**
   * Writes the file as a whole or not at all. It is durable when this returns: temporary file, fsync, rename, fsync of
   * the directory.
   */
  writeFileAtomic(path: string, content: Uint8Array): void;
  /** Makes creations, renames and removals in the directory durable. */
  syncDirectory(directory: string): void;
  /** Works like `syncDirectory`, off the event loop. It covers every change that was made before the call. */
  syncDirectoryLater(directory: string): Promise<void>;
  /**
   * Identifies a file together with the page cache that holds what was written to it. While the id is the same, nothing
   * that was written is lost, synced or not; a copy of the file has another id. Null or absent if it cannot be told.
   */
  pageCacheId?(path: string): string | null;
  /** When the file was last written to, by the wall clock. Null or absent if it cannot be told. */
  modifiedAtMs?(path: string): number | null;
  modifiedAtMsLater?(path: string): Promise<number | null>;
  /** How large the volume of this disk is, and how full. Null or absent if it cannot be told. */
  volume?(): Promise<VolumeSize | null>;
  /**
   * For a disk that works off the event loop: calls for this directory or checkpoint from now on take effect after all
   * earlier calls, whichever directory those were for. Absent if all calls take effect in their order.
   */
  inOrder?(path: string): void;
  /** Resolves when such a disk has done everything that was asked for, in one directory or in all. */
  settled?(directory?: string): Promise<void>;
}
interface OpenOptions {
  readonly create?: boolean;
  /** Size of the file, if the caller knows it; then the disk need not look. */
  readonly sizeBytes?: number;
}
interface VolumeSize {
  readonly totalBytes: number;
  /** Bytes that files of this process can still take. */
  readonly usableBytes: number;
}
interface DiskFile {
  readonly path: string;
  readonly sizeBytes: number;
  /**
   * Appends all parts to the file, or throws and may leave a torn tail. The parts must not change from then on, because
   * a disk that works off the event loop writes them later.
   */
  append(parts: readonly Uint8Array[]): void;
  /**
   * Resolves when the file exists with everything that was appended; a killed process loses it until then. Null or
   * absent if there is nothing to wait for.
   */
  readonly written?: Promise<void> | null;
  /** Returns up to `lengthBytes` from `position`, fewer at the end of the file; the caller owns the result. */
  read(position: number, lengthBytes: number): Uint8Array;
  /** Works like `read`, off the event loop. */
  readLater(position: number, lengthBytes: number): Promise<Uint8Array>;
  truncate(sizeBytes: number): void;
  /** Everything appended before the call is durable when it resolves. */
  sync(): Promise<void>;
  /** Works like `sync`, but waits on the event loop. It is meant for shutdown and small checkpoints. */
  syncNow(): void;
  close(): void;
}
type LogLevel = 'trace' | 'debug' | 'info' | 'warn' | 'error' | 'fatal';
/** `phrase` is constant and in lower case; what varies is in `fields`, which are flat and in camelCase. */
type LogEvent = (level: LogLevel, phrase: string, fields?: Readonly<Record<string, unknown>>) => void;
/** These types tell kinds of numbers apart. A plain number fits all, but an epoch does not compile as an offset. */
type Flavour<T, Name extends string> = T & {
  readonly __flavour?: Name;
};
/** A node of the cluster, whatever its roles; a broker's id is its node's id. */
type NodeId = Flavour<number, 'NodeId'>;
type BrokerId = NodeId;
/** Sixteen bytes as 22 characters of base64url, the way Kafka prints them. */
type Uuid = Flavour<string, 'Uuid'>;
type TopicId = Flavour<string, 'Uuid'>;
/** Position in a partition's log or in the metadata log. Ends are exclusive unless named `last…`. */
type Offset = Flavour<number, 'Offset'>;
/** Epoch of the metadata quorum. Each has one leader at most. */
type QuorumEpoch = Flavour<number, 'QuorumEpoch'>;
type LeaderEpoch = Flavour<number, 'LeaderEpoch'>;
/** Version of a partition's state; grows with every change. */
type PartitionEpoch = Flavour<number, 'PartitionEpoch'>;
/** One incarnation of a broker: the metadata offset of its registration. */
type BrokerEpoch = Flavour<number, 'BrokerEpoch'>;
type ProducerId = Flavour<number, 'ProducerId'>;
/**
 * Operational failures, thrown at the edges and translated once. Outcomes that the Kafka protocol has a code for are
 * values, never these.
 */
declare const clusterErrorCodes: {
  /** The disk has no room; what was being written is not written. */
  readonly DISK_FULL: {
    readonly retriable: true;
  };
  /** A read, write or fsync failed; the log directory is not to be trusted any more. */
  readonly DISK_FAILED: {
    readonly retriable: false;
  };
  /** Stored bytes are not what they must be: checksum, order or shape is wrong. */
  readonly CORRUPT: {
    readonly retriable: false;
  };
  /** The data directory belongs to another cluster or node, or is held by another process. */
  readonly WRONG_DIRECTORY: {
    readonly retriable: false;
  };
  /** A configuration value cannot be used; the message names the key and what it accepts. */
  readonly BAD_CONFIG: {
    readonly retriable: false;
  };
  /** The port is taken or the address is not of this machine. */
  readonly CANNOT_LISTEN: {
    readonly retriable: false;
  };
  /** This node is not the active controller (any more). */
  readonly NOT_CONTROLLER: {
    readonly retriable: true;
  };
  /** There is no link to the peer, or it broke before the answer. The outcome is unknown. */
  readonly RPC_UNAVAILABLE: {
    readonly retriable: true;
  };
  /** No answer came in time. The outcome is unknown. */
  readonly RPC_TIMEOUT: {
    readonly retriable: true;
  };
  /** The peer sent what no peer of this cluster sends. */
  readonly RPC_INVALID: {
    readonly retriable: false;
  };
  /** The node is stopping. */
  readonly STOPPING: {
    readonly retriable: true;
  };
};
/** The kind of an operational failure. */
type ClusterErrorCode = keyof typeof clusterErrorCodes;
/** An operational failure with a code. */
declare class ClusterError extends Error {
  readonly name = "ClusterError";
  readonly code: ClusterErrorCode;
  /** Kafka's name of the error, where a broker or controller has answered with one: `TOPIC_ALREADY_EXISTS`. */
  readonly kafkaError: string | null;
  constructor(code: ClusterErrorCode, message: string, { kafkaError, ...options }?: {
    cause?: unknown;
    kafkaError?: string | null;
  });
  get retriable(): boolean;
}
/** What a heap can hold. An item is in one heap at most. */
interface HeapItem {
  /** The item's position in its heap; −1 if it is in none. Only the heap writes it. */
  place: number;
}
/** The sfc32 generator uses only 32-bit integer arithmetic, so one seed gives one sequence on every machine. */
declare class Prng implements Random {
  #private;
  constructor(seed: number, stream?: number);
  uint32(): number;
  between(min: number, max: number): number;
  bytes(count: number): Uint8Array;
  /** Returns true in `times` of `outOf` draws. It takes a ratio, so that no decision depends on floats. */
  chance(times: number, outOf: number): boolean;
  pick<T>(from: readonly T[]): T;
  /** Returns an independent stream, so that adding a draw in one concern does not reshuffle another. */
  fork(stream: number): Prng;
}
/** Runs a limited number of tasks at a time. The others wait, in the order in which they came. */
declare class Slots {
  #private;
  constructor(count: number);
  run<T>(work: () => Promise<T>): Promise<T>;
}
/** A deadline. Arming it again moves it. */
declare class Timer implements HeapItem {
  readonly fire: () => void;
  /** The deadline is a time of the monotonic clock. */
  deadlineMs: number;
  place: number;
  constructor(fire: () => void);
  get isArmed(): boolean;
}
/** Many deadlines over one wake-up of the clock. A cancelled timer keeps nothing alive. */
declare class TimerQueue {
  #private;
  constructor(clock: Clock);
  get size(): number;
  at(deadlineMs: number, fire: () => void): Timer;
  arm(timer: Timer, delayMs: number): void;
  /** Leaves the clock's wake-up as it is: if that comes too early, it finds nothing due. */
  cancel(timer: Timer): void;
  /** No timer fires from now on, nor can one be armed. */
  stop(): void;
}
interface HostPort {
  readonly host: string;
  readonly port: number;
}
/** A member of the metadata quorum. A wiped disk is another voter: its directory id differs (KIP-853). */
interface Voter extends HostPort {
  readonly nodeId: NodeId;
  /** This is null until the node has told it: until then, only the configuration names this voter. */
  readonly directoryId: Uuid | null;
}
/** A change that an operator asks for (KIP-853). `directoryId` is null if the voter has never told it. */
type VoterChange = {
  readonly kind: 'add';
  readonly voter: Voter;
} | {
  readonly kind: 'remove';
  readonly nodeId: NodeId;
  readonly directoryId: Uuid | null;
};
type VoterRefusal =
/** This node does not lead, or has not committed anything in its epoch yet. */
'notLeading' |
/** Another change is not committed yet. */
'changePending' |
/** A voter has this node id already. */
'duplicate' |
/** No voter has this id and this directory. */
'notFound' |
/** No replica with this id and this directory fetches. */
'notFetching' |
/** The replica has not caught up within the fetch timeout. */
'lagging' |
/** No voter would be left. */
'lastVoter' |
/** Too few of the remaining voters are heard. Nothing would be committed any more, this change included. */
'noMajority';
export { DiskFile as C, VolumeSize as D, Random as E, Disk as S, LogLevel as T, ProducerId as _, Timer as a, Uuid as b, Prng as c, BrokerEpoch as d, BrokerId as f, PartitionEpoch as g, Offset as h, VoterRefusal as i, ClusterError as l, NodeId as m, Voter as n, TimerQueue as o, LeaderEpoch as p, VoterChange as r, Slots as s, HostPort as t, ClusterErrorCode as u, QuorumEpoch as v, LogEvent as w, Clock as x, TopicId as y };