import { b as Uuid } from "./types-index.js";
/** `3` is that version, `3+` it and all later ones, `3-5` both ends included. */
type VersionSpec = `${number}` | `${number}+` | `${number}-${number}`;
type Scalar = 'boolean' | 'int8' | 'int16' | 'uint16' | 'int32' | 'uint32' | 'int64' | 'saturatedInt64' | 'float64' | 'uuid' | 'string' | 'bytes' | 'records';
type Wire = Scalar | {
  readonly array: Field;
} | {
  readonly struct: Struct;
};
interface Facts {
  /** Versions that have the field. If this is absent, all have it. */
  readonly since?: VersionSpec;
  /** Versions in which it may be null. */
  readonly nullable?: VersionSpec;
  /** Number among the tagged fields of its struct (KIP-482). */
  readonly tag?: number;
  /** The value of a field that is not on the wire. Arrays and structs have none here, and are then empty. */
  readonly fallback?: unknown;
}
/** `In` is what decoding yields, `Out` what encoding takes, `Omittable` whether an encoder may leave it out. */
interface Field<In = unknown, Out = unknown, Omittable extends boolean = boolean> {
  readonly wire: Wire;
  readonly facts: Facts;
  readonly __in?: In;
  readonly __out?: Out;
  readonly __omittable?: Omittable;
}
interface Struct {
  readonly [name: string]: Field;
}
type OmittableKeys<S extends Struct> = { [K in keyof S]: S[K] extends Field<unknown, unknown, true> ? K : never; }[keyof S];
/** What a decoder yields: every field is there. */
type Decoded<S extends Struct> = { -readonly [K in keyof S]: S[K] extends Field<infer In> ? In : never; };
/** What an encoder takes: what not every version carries may be left out. */
type Encodable<S extends Struct> = { readonly [K in Exclude<keyof S, OmittableKeys<S>>]: S[K] extends Field<unknown, infer Out> ? Out : never; } & { readonly [K in OmittableKeys<S>]?: S[K] extends Field<unknown, infer Out> ? Out | undefined : never; };
interface Api<Q extends Struct = Struct, R extends Struct = Struct> {
  readonly key: number;
  /** Kafka's name, e.g. `OffsetForLeaderEpoch`. */
  readonly name: string;
  /** What can be decoded and encoded: what Kafka 4.3 accepts. */
  readonly versions: VersionSpec;
  /** Versions with compact lengths and tagged fields, in body and headers. */
  readonly flexible: VersionSpec | 'none';
  readonly request: Q;
  readonly response: R;
}
/** The request of an api, as a server has decoded it. */
type RequestOf<A> = A extends Api<infer Q, Struct> ? Decoded<Q> : never;
/** The response of an api, as a server gives it to the encoder. */
type ResponseOf<A> = A extends Api<Struct, infer R> ? Encodable<R> : never;
/** The response of an api, as a client has decoded it. */
type IncomingResponseOf<A> = A extends Api<Struct, infer R> ? Decoded<R> : never;
declare const apis: {
  readonly produce: Api<{
    readonly transactionalId: Field<string | null, string | null, false>;
    readonly acks: Field<number, number, false>;
    readonly timeoutMs: Field<number, number, false>;
    readonly topicData: Field<Decoded<{
      readonly name: Field<string, string, true>;
      readonly topicId: Field<Uuid, string, true>;
      readonly partitionData: Field<Decoded<{
        readonly index: Field<number, number, false>;
        readonly records: Field<Uint8Array<ArrayBufferLike> | null, Uint8Array<ArrayBufferLike> | null, false>;
      }>[], readonly Encodable<{
        readonly index: Field<number, number, false>;
        readonly records: Field<Uint8Array<ArrayBufferLike> | null, Uint8Array<ArrayBufferLike> | null, false>;
      }>[], false>;
    }>[], readonly Encodable<{
      readonly name: Field<string, string, true>;
      readonly topicId: Field<Uuid, string, true>;
      readonly partitionData: Field<Decoded<{
        readonly index: Field<number, number, false>;
        readonly records: Field<Uint8Array<ArrayBufferLike> | null, Uint8Array<ArrayBufferLike> | null, false>;
      }>[], readonly Encodable<{
        readonly index: Field<number, number, false>;
        readonly records: Field<Uint8Array<ArrayBufferLike> | null, Uint8Array<ArrayBufferLike> | null, false>;
      }>[], false>;
    }>[], false>;
  }, {
    readonly responses: Field<Decoded<{
      readonly name: Field<string, string, true>;
      readonly topicId: Field<Uuid, string, true>;
      readonly partitionResponses: Field<Decoded<{
        readonly index: Field<number, number, false>;
        readonly errorCode: Field<number, number, false>;
        readonly baseOffset: Field<number, number, false>;
        readonly logAppendTimeMs: Field<number, number, false>;
        readonly logStartOffset: Field<number, number, true>;
        readonly recordErrors: Field<Decoded<{
          readonly batchIndex: Field<number, number, false>;
          readonly batchIndexErrorMessage: Field<string | null, string | null, false>;
        }>[], readonly Encodable<{
          readonly batchIndex: Field<number, number, false>;
          readonly batchIndexErrorMessage: Field<string | null, string | null, false>;
        }>[], true>;
        readonly errorMessage: Field<string | null, string | null, true>;
        readonly currentLeader: Field<Decoded<{
          readonly leaderId: Field<number, number, false>;
          readonly leaderEpoch: Field<number, number, false>;
        }>, Encodable<{
          readonly leaderId: Field<number, number, false>;
          readonly leaderEpoch: Field<number, number, false>;
        }>, true>;
      }>[], readonly Encodable<{
        readonly index: Field<number, number, false>;
        readonly errorCode: Field<number, number, false>;
        readonly baseOffset: Field<number, number, false>;
        readonly logAppendTimeMs: Field<number, number, false>;
        readonly logStartOffset: Field<number, number, true>;
        readonly recordErrors: Field<Decoded<{
          readonly batchIndex: Field<number, number, false>;
          readonly batchIndexErrorMessage: Field<string | null, string | null, false>;
        }>[], readonly Encodable<{
          readonly batchIndex: Field<number, number, false>;
          readonly batchIndexErrorMessage: Field<string | null, string | null, false>;
        }>[], true>;
        readonly errorMessage: Field<string | null, string | null, true>;
        readonly currentLeader: Field<Decoded<{
          readonly leaderId: Field<number, number, false>;
          readonly leaderEpoch: Field<number, number, false>;
        }>, Encodable<{
          readonly leaderId: Field<number, number, false>;
          readonly leaderEpoch: Field<number, number, false>;
        }>, true>;
      }>[], false>;
    }>[], readonly Encodable<{
      readonly name: Field<string, string, true>;
      readonly topicId: Field<Uuid, string, true>;
      readonly partitionResponses: Field<Decoded<{
        readonly index: Field<number, number, false>;
        readonly errorCode: Field<number, number, false>;
        readonly baseOffset: Field<number, number, false>;
        readonly logAppendTimeMs: Field<number, number, false>;
        readonly logStartOffset: Field<number, number, true>;
        readonly recordErrors: Field<Decoded<{
          readonly batchIndex: Field<number, number, false>;
          readonly batchIndexErrorMessage: Field<string | null, string | null, false>;
        }>[], readonly Encodable<{
          readonly batchIndex: Field<number, number, false>;
          readonly batchIndexErrorMessage: Field<string | null, string | null, false>;
        }>[], true>;
        readonly errorMessage: Field<string | null, string | null, true>;
        readonly currentLeader: Field<Decoded<{
          readonly leaderId: Field<number, number, false>;
          readonly leaderEpoch: Field<number, number, false>;
        }>, Encodable<{
          readonly leaderId: Field<number, number, false>;
          readonly leaderEpoch: Field<number, number, false>;
        }>, true>;
      }>[], readonly Encodable<{
        readonly index: Field<number, number, false>;
        readonly errorCode: Field<number, number, false>;
        readonly baseOffset: Field<number, number, false>;
        readonly logAppendTimeMs: Field<number, number, false>;
        readonly logStartOffset: Field<number, number, true>;
        readonly recordErrors: Field<Decoded<{
          readonly batchIndex: Field<number, number, false>;
          readonly batchIndexErrorMessage: Field<string | null, string | null, false>;
        }>[], readonly Encodable<{
          readonly batchIndex: Field<number, number, false>;
          readonly batchIndexErrorMessage: Field<string | null, string | null, false>;
        }>[], true>;
        readonly errorMessage: Field<string | null, string | null, true>;
        readonly currentLeader: Field<Decoded<{
          readonly leaderId: Field<number, number, false>;
          readonly leaderEpoch: Field<number, number, false>;
        }>, Encodable<{
          readonly leaderId: Field<number, number, false>;
          readonly leaderEpoch: Field<number, number, false>;
        }>, true>;
      }>[], false>;
    }>[], false>;
    readonly throttleTimeMs: Field<number, number, false>;
    readonly nodeEndpoints: Field<Decoded<{
      readonly nodeId: Field<number, number, false>;
      readonly host: Field<string, string, false>;
      readonly port: Field<number, number, false>;
      readonly rack: Field<string | null, string | null, false>;
    }>[], readonly Encodable<{
      readonly nodeId: Field<number, number, false>;
      readonly host: Field<string, string, false>;
      readonly port: Field<number, number, false>;
      readonly rack: Field<string | null, string | null, false>;
    }>[], true>;
  }>;
  readonly fetch: Api<{
    readonly clusterId: Field<string | null, string | null, true>;
    readonly replicaId: Field<number, number, true>;
    readonly replicaState: Field<Decoded<{
      readonly replicaId: Field<number, number, false>;
      readonly replicaEpoch: Field<number, number, false>;
    }>, Encodable<{
      readonly replicaId: Field<number, number, false>;
      readonly replicaEpoch: Field<number, number, false>;
    }>, true>;
    readonly maxWaitMs: Field<number, number, false>;
    readonly minBytes: Field<number, number, false>;
    readonly maxBytes: Field<number, number, false>;
    readonly isolationLevel: Field<number, number, false>;
    readonly sessionId: Field<number, number, true>;
    readonly sessionEpoch: Field<number, number, true>;
    readonly topics: Field<Decoded<{
      readonly topic: Field<string, string, true>;
      readonly topicId: Field<Uuid, string, true>;
      readonly partitions: Field<Decoded<{
        readonly partition: Field<number, number, false>;
        readonly currentLeaderEpoch: Field<number, number, true>;
        readonly fetchOffset: Field<number, number, false>;
        readonly lastFetchedEpoch: Field<number, number, true>;
        readonly logStartOffset: Field<number, number, true>;
        readonly partitionMaxBytes: Field<number, number, false>;
        readonly replicaDirectoryId: Field<Uuid, string, true>;
        readonly highWatermark: Field<number, number, true>;
      }>[], readonly Encodable<{
        readonly partition: Field<number, number, false>;
        readonly currentLeaderEpoch: Field<number, number, true>;
        readonly fetchOffset: Field<number, number, false>;
        readonly lastFetchedEpoch: Field<number, number, true>;
        readonly logStartOffset: Field<number, number, true>;
        readonly partitionMaxBytes: Field<number, number, false>;
        readonly replicaDirectoryId: Field<Uuid, string, true>;
        readonly highWatermark: Field<number, number, true>;
      }>[], false>;
    }>[], readonly Encodable<{
      readonly topic: Field<string, string, true>;
      readonly topicId: Field<Uuid, string, true>;
      readonly partitions: Field<Decoded<{
        readonly partition: Field<number, number, false>;
        readonly currentLeaderEpoch: Field<number, number, true>;
        readonly fetchOffset: Field<number, number, false>;
        readonly lastFetchedEpoch: Field<number, number, true>;
        readonly logStartOffset: Field<number, number, true>;
        readonly partitionMaxBytes: Field<number, number, false>;
        readonly replicaDirectoryId: Field<Uuid, string, true>;
        readonly highWatermark: Field<number, number, true>;
      }>[], readonly Encodable<{
        readonly partition: Field<number, number, false>;
        readonly currentLeaderEpoch: Field<number, number, true>;
        readonly fetchOffset: Field<number, number, false>;
        readonly lastFetchedEpoch: Field<number, number, true>;
        readonly logStartOffset: Field<number, number, true>;
        readonly partitionMaxBytes: Field<number, number, false>;
        readonly replicaDirectoryId: Field<Uuid, string, true>;
        readonly highWatermark: Field<number, number, true>;
      }>[], false>;
    }>[], false>;
    readonly forgottenTopicsData: Field<Decoded<{
      readonly topic: Field<string, string, true>;
      readonly topicId: Field<Uuid, string, true>;
      readonly partitions: Field<number[], readonly number[], false>;
    }>[], readonly Encodable<{
      readonly topic: Field<string, string, true>;
      readonly topicId: Field<Uuid, string, true>;
      readonly partitions: Field<number[], readonly number[], false>;
    }>[], true>;
    readonly rackId: Field<string, string, true>;
  }, {
    readonly throttleTimeMs: Field<number, number, false>;
    readonly errorCode: Field<number, number, true>;
    readonly sessionId: Field<number, number, true>;
    readonly responses: Field<Decoded<{
      readonly topic: Field<string, string, true>;
      readonly topicId: Field<Uuid, string, true>;
      readonly partitions: Field<Decoded<{
        readonly partitionIndex: Field<number, number, false>;
        readonly errorCode: Field<number, number, false>;
        readonly highWatermark: Field<number, number, false>;
        readonly lastStableOffset: Field<number, number, false>;
        readonly logStartOffset: Field<number, number, true>;
        readonly divergingEpoch: Field<Decoded<{
          readonly epoch: Field<number, number, false>;
          readonly endOffset: Field<number, number, false>;
        }>, Encodable<{
          readonly epoch: Field<number, number, false>;
          readonly endOffset: Field<number, number, false>;
        }>, true>;
        readonly currentLeader: Field<Decoded<{
          readonly leaderId: Field<number, number, false>;
          readonly leaderEpoch: Field<number, number, false>;
        }>, Encodable<{
          readonly leaderId: Field<number, number, false>;
          readonly leaderEpoch: Field<number, number, false>;
        }>, true>;
        readonly snapshotId: Field<Decoded<{
          readonly endOffset: Field<number, number, false>;
          readonly epoch: Field<number, number, false>;
        }>, Encodable<{
          readonly endOffset: Field<number, number, false>;
          readonly epoch: Field<number, number, false>;
        }>, true>;
        readonly abortedTransactions: Field<Decoded<{
          readonly producerId: Field<number, number, false>;
          readonly firstOffset: Field<number, number, false>;
        }>[] | null, readonly Encodable<{
          readonly producerId: Field<number, number, false>;
          readonly firstOffset: Field<number, number, false>;
        }>[] | null, false>;
        readonly preferredReadReplica: Field<number, number, true>;
        readonly records: Field<Uint8Array<ArrayBufferLike> | null, Uint8Array<ArrayBufferLike> | null, false>;
      }>[], readonly Encodable<{
        readonly partitionIndex: Field<number, number, false>;
        readonly errorCode: Field<number, number, false>;
        readonly highWatermark: Field<number, number, false>;
        readonly lastStableOffset: Field<number, number, false>;
        readonly logStartOffset: Field<number, number, true>;
        readonly divergingEpoch: Field<Decoded<{
          readonly epoch: Field<number, number, false>;
          readonly endOffset: Field<number, number, false>;
        }>, Encodable<{
          readonly epoch: Field<number, number, false>;
          readonly endOffset: Field<number, number, false>;
        }>, true>;
        readonly currentLeader: Field<Decoded<{
          readonly leaderId: Field<number, number, false>;
          readonly leaderEpoch: Field<number, number, false>;
        }>, Encodable<{
          readonly leaderId: Field<number, number, false>;
          readonly leaderEpoch: Field<number, number, false>;
        }>, true>;
        readonly snapshotId: Field<Decoded<{
          readonly endOffset: Field<number, number, false>;
          readonly epoch: Field<number, number, false>;
        }>, Encodable<{
          readonly endOffset: Field<number, number, false>;
          readonly epoch: Field<number, number, false>;
        }>, true>;
        readonly abortedTransactions: Field<Decoded<{
          readonly producerId: Field<number, number, false>;
          readonly firstOffset: Field<number, number, false>;
        }>[] | null, readonly Encodable<{
          readonly producerId: Field<number, number, false>;
          readonly firstOffset: Field<number, number, false>;
        }>[] | null, false>;
        readonly preferredReadReplica: Field<number, number, true>;
        readonly records: Field<Uint8Array<ArrayBufferLike> | null, Uint8Array<ArrayBufferLike> | null, false>;
      }>[], false>;
    }>[], readonly Encodable<{
      readonly topic: Field<string, string, true>;
      readonly topicId: Field<Uuid, string, true>;
      readonly partitions: Field<Decoded<{
        readonly partitionIndex: Field<number, number, false>;
        readonly errorCode: Field<number, number, false>;
        readonly highWatermark: Field<number, number, false>;
        readonly lastStableOffset: Field<number, number, false>;
        readonly logStartOffset: Field<number, number, true>;
        readonly divergingEpoch: Field<Decoded<{
          readonly epoch: Field<number, number, false>;
          readonly endOffset: Field<number, number, false>;
        }>, Encodable<{
          readonly epoch: Field<number, number, false>;
          readonly endOffset: Field<number, number, false>;
        }>, true>;
        readonly currentLeader: Field<Decoded<{
          readonly leaderId: Field<number, number, false>;
          readonly leaderEpoch: Field<number, number, false>;
        }>, Encodable<{
          readonly leaderId: Field<number, number, false>;
          readonly leaderEpoch: Field<number, number, false>;
        }>, true>;
        readonly snapshotId: Field<Decoded<{
          readonly endOffset: Field<number, number, false>;
          readonly epoch: Field<number, number, false>;
        }>, Encodable<{
          readonly endOffset: Field<number, number, false>;
          readonly epoch: Field<number, number, false>;
        }>, true>;
        readonly abortedTransactions: Field<Decoded<{
          readonly producerId: Field<number, number, false>;
          readonly firstOffset: Field<number, number, false>;
        }>[] | null, readonly Encodable<{
          readonly producerId: Field<number, number, false>;
          readonly firstOffset: Field<number, number, false>;
        }>[] | null, false>;
        readonly preferredReadReplica: Field<number, number, true>;
        readonly records: Field<Uint8Array<ArrayBufferLike> | null, Uint8Array<ArrayBufferLike> | null, false>;
      }>[], readonly Encodable<{
        readonly partitionIndex: Field<number, number, false>;
        readonly errorCode: Field<number, number, false>;
        readonly highWatermark: Field<number, number, false>;
        readonly lastStableOffset: Field<number, number, false>;
        readonly logStartOffset: Field<number, number, true>;
        readonly divergingEpoch: Field<Decoded<{
          readonly epoch: Field<number, number, false>;
          readonly endOffset: Field<number, number, false>;
        }>, Encodable<{
          readonly epoch: Field<number, number, false>;
          readonly endOffset: Field<number, number, false>;
        }>, true>;
        readonly currentLeader: Field<Decoded<{
          readonly leaderId: Field<number, number, false>;
          readonly leaderEpoch: Field<number, number, false>;
        }>, Encodable<{
          readonly leaderId: Field<number, number, false>;
          readonly leaderEpoch: Field<number, number, false>;
        }>, true>;
        readonly snapshotId: Field<Decoded<{
          readonly endOffset: Field<number, number, false>;
          readonly epoch: Field<number, number, false>;
        }>, Encodable<{
          readonly endOffset: Field<number, number, false>;
          readonly epoch: Field<number, number, false>;
        }>, true>;
        readonly abortedTransactions: Field<Decoded<{
          readonly producerId: Field<number, number, false>;
          readonly firstOffset: Field<number, number, false>;
        }>[] | null, readonly Encodable<{
          readonly producerId: Field<number, number, false>;
          readonly firstOffset: Field<number, number, false>;
        }>[] | null, false>;
        readonly preferredReadReplica: Field<number, number, true>;
        readonly records: Field<Uint8Array<ArrayBufferLike> | null, Uint8Array<ArrayBufferLike> | null, false>;
      }>[], false>;
    }>[], false>;
    readonly nodeEndpoints: Field<Decoded<{
      readonly nodeId: Field<number, number, false>;
      readonly host: Field<string, string, false>;
      readonly port: Field<number, number, false>;
      readonly rack: Field<string | null, string | null, false>;
    }>[], readonly Encodable<{
      readonly nodeId: Field<number, number, false>;
      readonly host: Field<string, string, false>;
      readonly port: Field<number, number, false>;
      readonly rack: Field<string | null, string | null, false>;
    }>[], true>;
  }>;
  readonly listOffsets: Api<{
    readonly replicaId: Field<number, number, false>;
    readonly isolationLevel: Field<number, number, true>;
    readonly topics: Field<Decoded<{
      readonly name: Field<string, string, false>;
      readonly partitions: Field<Decoded<{
        readonly partitionIndex: Field<number, number, false>;
        readonly currentLeaderEpoch: Field<number, number, true>;
        readonly timestamp: Field<number, number, false>;
      }>[], readonly Encodable<{
        readonly partitionIndex: Field<number, number, false>;
        readonly currentLeaderEpoch: Field<number, number, true>;
        readonly timestamp: Field<number, number, false>;
      }>[], false>;
    }>[], readonly Encodable<{
      readonly name: Field<string, string, false>;
      readonly partitions: Field<Decoded<{
        readonly partitionIndex: Field<number, number, false>;
        readonly currentLeaderEpoch: Field<number, number, true>;
        readonly timestamp: Field<number, number, false>;
      }>[], readonly Encodable<{
        readonly partitionIndex: Field<number, number, false>;
        readonly currentLeaderEpoch: Field<number, number, true>;
        readonly timestamp: Field<number, number, false>;
      }>[], false>;
    }>[], false>;
    readonly timeoutMs: Field<number, number, true>;
  }, {
    readonly throttleTimeMs: Field<number, number, true>;
    readonly topics: Field<Decoded<{
      readonly name: Field<string, string, false>;
      readonly partitions: Field<Decoded<{
        readonly partitionIndex: Field<number, number, false>;
        readonly errorCode: Field<number, number, false>;
        readonly timestamp: Field<number, number, false>;
        readonly offset: Field<number, number, false>;
        readonly leaderEpoch: Field<number, number, true>;
      }>[], readonly Encodable<{
        readonly partitionIndex: Field<number, number, false>;
        readonly errorCode: Field<number, number, false>;
        readonly timestamp: Field<number, number, false>;
        readonly offset: Field<number, number, false>;
        readonly leaderEpoch: Field<number, number, true>;
      }>[], false>;
    }>[], readonly Encodable<{
      readonly name: Field<string, string, false>;
      readonly partitions: Field<Decoded<{
        readonly partitionIndex: Field<number, number, false>;
        readonly errorCode: Field<number, number, false>;
        readonly timestamp: Field<number, number, false>;
        readonly offset: Field<number, number, false>;
        readonly leaderEpoch: Field<number, number, true>;
      }>[], readonly Encodable<{
        readonly partitionIndex: Field<number, number, false>;
        readonly errorCode: Field<number, number, false>;
        readonly timestamp: Field<number, number, false>;
        readonly offset: Field<number, number, false>;
        readonly leaderEpoch: Field<number, number, true>;
      }>[], false>;
    }>[], false>;
  }>;
  readonly metadata: Api<{
    readonly topics: Field<Decoded<{
      readonly topicId: Field<Uuid, string, true>;
      readonly name: Field<string | null, string | null, false>;
    }>[] | null, readonly Encodable<{
      readonly topicId: Field<Uuid, string, true>;
      readonly name: Field<string | null, string | null, false>;
    }>[] | null, false>;
    readonly allowAutoTopicCreation: Field<boolean, boolean, true>;
    readonly includeClusterAuthorizedOperations: Field<boolean, boolean, true>;
    readonly includeTopicAuthorizedOperations: Field<boolean, boolean, true>;
  }, {
    readonly throttleTimeMs: Field<number, number, true>;
    readonly brokers: Field<Decoded<{
      readonly nodeId: Field<number, number, false>;
      readonly host: Field<string, string, false>;
      readonly port: Field<number, number, false>;
      readonly rack: Field<string | null, string | null, true>;
    }>[], readonly Encodable<{
      readonly nodeId: Field<number, number, false>;
      readonly host: Field<string, string, false>;
      readonly port: Field<number, number, false>;
      readonly rack: Field<string | null, string | null, true>;
    }>[], false>;
    readonly clusterId: Field<string | null, string | null, true>;
    readonly controllerId: Field<number, number, true>;
    readonly topics: Field<Decoded<{
      readonly errorCode: Field<number, number, false>;
      readonly name: Field<string | null, string | null, false>;
      readonly topicId: Field<Uuid, string, true>;
      readonly isInternal: Field<boolean, boolean, true>;
      readonly partitions: Field<Decoded<{
        readonly errorCode: Field<number, number, false>;
        readonly partitionIndex: Field<number, number, false>;
        readonly leaderId: Field<number, number, false>;
        readonly leaderEpoch: Field<number, number, true>;
        readonly replicaNodes: Field<number[], readonly number[], false>;
        readonly isrNodes: Field<number[], readonly number[], false>;
        readonly offlineReplicas: Field<number[], readonly number[], true>;
      }>[], readonly Encodable<{
        readonly errorCode: Field<number, number, false>;
        readonly partitionIndex: Field<number, number, false>;
        readonly leaderId: Field<number, number, false>;
        readonly leaderEpoch: Field<number, number, true>;
        readonly replicaNodes: Field<number[], readonly number[], false>;
        readonly isrNodes: Field<number[], readonly number[], false>;
        readonly offlineReplicas: Field<number[], readonly number[], true>;
      }>[], false>;
      readonly topicAuthorizedOperations: Field<number, number, true>;
    }>[], readonly Encodable<{
      readonly errorCode: Field<number, number, false>;
      readonly name: Field<string | null, string | null, false>;
      readonly topicId: Field<Uuid, string, true>;
      readonly isInternal: Field<boolean, boolean, true>;
      readonly partitions: Field<Decoded<{
        readonly errorCode: Field<number, number, false>;
        readonly partitionIndex: Field<number, number, false>;
        readonly leaderId: Field<number, number, false>;
        readonly leaderEpoch: Field<number, number, true>;
        readonly replicaNodes: Field<number[], readonly number[], false>;
        readonly isrNodes: Field<number[], readonly number[], false>;
        readonly offlineReplicas: Field<number[], readonly number[], true>;
      }>[], readonly Encodable<{
        readonly errorCode: Field<number, number, false>;
        readonly partitionIndex: Field<number, number, false>;
        readonly leaderId: Field<number, number, false>;
        readonly leaderEpoch: Field<number, number, true>;
        readonly replicaNodes: Field<number[], readonly number[], false>;
        readonly isrNodes: Field<number[], readonly number[], false>;
        readonly offlineReplicas: Field<number[], readonly number[], true>;
      }>[], false>;
      readonly topicAuthorizedOperations: Field<number, number, true>;
    }>[], false>;
    readonly clusterAuthorizedOperations: Field<number, number, true>;
    readonly errorCode: Field<number, number, true>;
  }>;
  readonly offsetCommit: Api<{
    readonly groupId: Field<string, string, false>;
    readonly generationIdOrMemberEpoch: Field<number, number, false>;
    readonly memberId: Field<string, string, false>;
    readonly groupInstanceId: Field<string | null, string | null, true>;
    readonly retentionTimeMs: Field<number, number, true>;
    readonly topics: Field<Decoded<{
      readonly name: Field<string, string, true>;
      readonly topicId: Field<Uuid, string, true>;
      readonly partitions: Field<Decoded<{
        readonly partitionIndex: Field<number, number, false>;
        readonly committedOffset: Field<number, number, false>;
        readonly committedLeaderEpoch: Field<number, number, true>;
        readonly committedMetadata: Field<string | null, string | null, false>;
      }>[], readonly Encodable<{
        readonly partitionIndex: Field<number, number, false>;
        readonly committedOffset: Field<number, number, false>;
        readonly committedLeaderEpoch: Field<number, number, true>;
        readonly committedMetadata: Field<string | null, string | null, false>;
      }>[], false>;
    }>[], readonly Encodable<{
      readonly name: Field<string, string, true>;
      readonly topicId: Field<Uuid, string, true>;
      readonly partitions: Field<Decoded<{
        readonly partitionIndex: Field<number, number, false>;
        readonly committedOffset: Field<number, number, false>;
        readonly committedLeaderEpoch: Field<number, number, true>;
        readonly committedMetadata: Field<string | null, string | null, false>;
      }>[], readonly Encodable<{
        readonly partitionIndex: Field<number, number, false>;
        readonly committedOffset: Field<number, number, false>;
        readonly committedLeaderEpoch: Field<number, number, true>;
        readonly committedMetadata: Field<string | null, string | null, false>;
      }>[], false>;
    }>[], false>;
  }, {
    readonly throttleTimeMs: Field<number, number, true>;
    readonly topics: Field<Decoded<{
      readonly name: Field<string, string, true>;
      readonly topicId: Field<Uuid, string, true>;
      readonly partitions: Field<Decoded<{
        readonly partitionIndex: Field<number, number, false>;
        readonly errorCode: Field<number, number, false>;
      }>[], readonly Encodable<{
        readonly partitionIndex: Field<number, number, false>;
        readonly errorCode: Field<number, number, false>;
      }>[], false>;
    }>[], readonly Encodable<{
      readonly name: Field<string, string, true>;
      readonly topicId: Field<Uuid, string, true>;
      readonly partitions: Field<Decoded<{
        readonly partitionIndex: Field<number, number, false>;
        readonly errorCode: Field<number, number, false>;
      }>[], readonly Encodable<{
        readonly partitionIndex: Field<number, number, false>;
        readonly errorCode: Field<number, number, false>;
      }>[], false>;
    }>[], false>;
  }>;
  readonly offsetFetch: Api<{
    readonly groupId: Field<string, string, true>;
    readonly topics: Field<Decoded<{
      readonly name: Field<string, string, false>;
      readonly partitionIndexes: Field<number[], readonly number[], false>;
    }>[] | null, readonly Encodable<{
      readonly name: Field<string, string, false>;
      readonly partitionIndexes: Field<number[], readonly number[], false>;
    }>[] | null, true>;
    readonly groups: Field<Decoded<{
      readonly groupId: Field<string, string, false>;
      readonly memberId: Field<string | null, string | null, true>;
      readonly memberEpoch: Field<number, number, true>;
      readonly topics: Field<Decoded<{
        readonly name: Field<string, string, true>;
        readonly topicId: Field<Uuid, string, true>;
        readonly partitionIndexes: Field<number[], readonly number[], false>;
      }>[] | null, readonly Encodable<{
        readonly name: Field<string, string, true>;
        readonly topicId: Field<Uuid, string, true>;
        readonly partitionIndexes: Field<number[], readonly number[], false>;
      }>[] | null, false>;
    }>[], readonly Encodable<{
      readonly groupId: Field<string, string, false>;
      readonly memberId: Field<string | null, string | null, true>;
      readonly memberEpoch: Field<number, number, true>;
      readonly topics: Field<Decoded<{
        readonly name: Field<string, string, true>;
        readonly topicId: Field<Uuid, string, true>;
        readonly partitionIndexes: Field<number[], readonly number[], false>;
      }>[] | null, readonly Encodable<{
        readonly name: Field<string, string, true>;
        readonly topicId: Field<Uuid, string, true>;
        readonly partitionIndexes: Field<number[], readonly number[], false>;
      }>[] | null, false>;
    }>[], true>;
    readonly requireStable: Field<boolean, boolean, true>;
  }, {
    readonly throttleTimeMs: Field<number, number, true>;
    readonly topics: Field<Decoded<{
      readonly name: Field<string, string, false>;
      readonly partitions: Field<Decoded<{
        readonly partitionIndex: Field<number, number, false>;
        readonly committedOffset: Field<number, number, false>;
        readonly committedLeaderEpoch: Field<number, number, true>;
        readonly metadata: Field<string | null, string | null, false>;
        readonly errorCode: Field<number, number, false>;
      }>[], readonly Encodable<{
        readonly partitionIndex: Field<number, number, false>;
        readonly committedOffset: Field<number, number, false>;
        readonly committedLeaderEpoch: Field<number, number, true>;
        readonly metadata: Field<string | null, string | null, false>;
        readonly errorCode: Field<number, number, false>;
      }>[], false>;
    }>[], readonly Encodable<{
      readonly name: Field<string, string, false>;
      readonly partitions: Field<Decoded<{
        readonly partitionIndex: Field<number, number, false>;
        readonly committedOffset: Field<number, number, false>;
        readonly committedLeaderEpoch: Field<number, number, true>;
        readonly metadata: Field<string | null, string | null, false>;
        readonly errorCode: Field<number, number, false>;
      }>[], readonly Encodable<{
        readonly partitionIndex: Field<number, number, false>;
        readonly committedOffset: Field<number, number, false>;
        readonly committedLeaderEpoch: Field<number, number, true>;
        readonly metadata: Field<string | null, string | null, false>;
        readonly errorCode: Field<number, number, false>;
      }>[], false>;
    }>[], true>;
    readonly errorCode: Field<number, number, true>;
    readonly groups: Field<Decoded<{
      readonly groupId: Field<string, string, false>;
      readonly topics: Field<Decoded<{
        readonly name: Field<string, string, true>;
        readonly topicId: Field<Uuid, string, true>;
        readonly partitions: Field<Decoded<{
          readonly partitionIndex: Field<number, number, false>;
          readonly committedOffset: Field<number, number, false>;
          readonly committedLeaderEpoch: Field<number, number, false>;
          readonly metadata: Field<string | null, string | null, false>;
          readonly errorCode: Field<number, number, false>;
        }>[], readonly Encodable<{
          readonly partitionIndex: Field<number, number, false>;
          readonly committedOffset: Field<number, number, false>;
          readonly committedLeaderEpoch: Field<number, number, false>;
          readonly metadata: Field<string | null, string | null, false>;
          readonly errorCode: Field<number, number, false>;
        }>[], false>;
      }>[], readonly Encodable<{
        readonly name: Field<string, string, true>;
        readonly topicId: Field<Uuid, string, true>;
        readonly partitions: Field<Decoded<{
          readonly partitionIndex: Field<number, number, false>;
          readonly committedOffset: Field<number, number, false>;
          readonly committedLeaderEpoch: Field<number, number, false>;
          readonly metadata: Field<string | null, string | null, false>;
          readonly errorCode: Field<number, number, false>;
        }>[], readonly Encodable<{
          readonly partitionIndex: Field<number, number, false>;
          readonly committedOffset: Field<number, number, false>;
          readonly committedLeaderEpoch: Field<number, number, false>;
          readonly metadata: Field<string | null, string | null, false>;
          readonly errorCode: Field<number, number, false>;
        }>[], false>;
      }>[], false>;
      readonly errorCode: Field<number, number, false>;
    }>[], readonly Encodable<{
      readonly groupId: Field<string, string, false>;
      readonly topics: Field<Decoded<{
        readonly name: Field<string, string, true>;
        readonly topicId: Field<Uuid, string, true>;
        readonly partitions: Field<Decoded<{
          readonly partitionIndex: Field<number, number, false>;
          readonly committedOffset: Field<number, number, false>;
          readonly committedLeaderEpoch: Field<number, number, false>;
          readonly metadata: Field<string | null, string | null, false>;
          readonly errorCode: Field<number, number, false>;
        }>[], readonly Encodable<{
          readonly partitionIndex: Field<number, number, false>;
          readonly committedOffset: Field<number, number, false>;
          readonly committedLeaderEpoch: Field<number, number, false>;
          readonly metadata: Field<string | null, string | null, false>;
          readonly errorCode: Field<number, number, false>;
        }>[], false>;
      }>[], readonly Encodable<{
        readonly name: Field<string, string, true>;
        readonly topicId: Field<Uuid, string, true>;
        readonly partitions: Field<Decoded<{
          readonly partitionIndex: Field<number, number, false>;
          readonly committedOffset: Field<number, number, false>;
          readonly committedLeaderEpoch: Field<number, number, false>;
          readonly metadata: Field<string | null, string | null, false>;
          readonly errorCode: Field<number, number, false>;
        }>[], readonly Encodable<{
          readonly partitionIndex: Field<number, number, false>;
          readonly committedOffset: Field<number, number, false>;
          readonly committedLeaderEpoch: Field<number, number, false>;
          readonly metadata: Field<string | null, string | null, false>;
          readonly errorCode: Field<number, number, false>;
        }>[], false>;
      }>[], false>;
      readonly errorCode: Field<number, number, false>;
    }>[], true>;
  }>;
  readonly findCoordinator: Api<{
    readonly key: Field<string, string, true>;
    readonly keyType: Field<number, number, true>;
    readonly coordinatorKeys: Field<string[], readonly string[], true>;
  }, {
    readonly throttleTimeMs: Field<number, number, true>;
    readonly errorCode: Field<number, number, true>;
    readonly errorMessage: Field<string | null, string | null, true>;
    readonly nodeId: Field<number, number, true>;
    readonly host: Field<string, string, true>;
    readonly port: Field<number, number, true>;
    readonly coordinators: Field<Decoded<{
      readonly key: Field<string, string, false>;
      readonly nodeId: Field<number, number, false>;
      readonly host: Field<string, string, false>;
      readonly port: Field<number, number, false>;
      readonly errorCode: Field<number, number, false>;
      readonly errorMessage: Field<string | null, string | null, false>;
    }>[], readonly Encodable<{
      readonly key: Field<string, string, false>;
      readonly nodeId: Field<number, number, false>;
      readonly host: Field<string, string, false>;
      readonly port: Field<number, number, false>;
      readonly errorCode: Field<number, number, false>;
      readonly errorMessage: Field<string | null, string | null, false>;
    }>[], true>;
  }>;
  readonly joinGroup: Api<{
    readonly groupId: Field<string, string, false>;
    readonly sessionTimeoutMs: Field<number, number, false>;
    readonly rebalanceTimeoutMs: Field<number, number, true>;
    readonly memberId: Field<string, string, false>;
    readonly groupInstanceId: Field<string | null, string | null, true>;
    readonly protocolType: Field<string, string, false>;
    readonly protocols: Field<Decoded<{
      readonly name: Field<string, string, false>;
      readonly metadata: Field<Uint8Array<ArrayBufferLike>, Uint8Array<ArrayBufferLike>, false>;
    }>[], readonly Encodable<{
      readonly name: Field<string, string, false>;
      readonly metadata: Field<Uint8Array<ArrayBufferLike>, Uint8Array<ArrayBufferLike>, false>;
    }>[], false>;
    readonly reason: Field<string | null, string | null, true>;
  }, {
    readonly throttleTimeMs: Field<number, number, true>;
    readonly errorCode: Field<number, number, false>;
    readonly generationId: Field<number, number, false>;
    readonly protocolType: Field<string | null, string | null, true>;
    readonly protocolName: Field<string | null, string | null, false>;
    readonly leader: Field<string, string, false>;
    readonly skipAssignment: Field<boolean, boolean, true>;
    readonly memberId: Field<string, string, false>;
    readonly members: Field<Decoded<{
      readonly memberId: Field<string, string, false>;
      readonly groupInstanceId: Field<string | null, string | null, true>;
      readonly metadata: Field<Uint8Array<ArrayBufferLike>, Uint8Array<ArrayBufferLike>, false>;
    }>[], readonly Encodable<{
      readonly memberId: Field<string, string, false>;
      readonly groupInstanceId: Field<string | null, string | null, true>;
      readonly metadata: Field<Uint8Array<ArrayBufferLike>, Uint8Array<ArrayBufferLike>, false>;
    }>[], false>;
  }>;
  readonly heartbeat: Api<{
    readonly groupId: Field<string, string, false>;
    readonly generationId: Field<number, number, false>;
    readonly memberId: Field<string, string, false>;
    readonly groupInstanceId: Field<string | null, string | null, true>;
  }, {
    readonly throttleTimeMs: Field<number, number, true>;
    readonly errorCode: Field<number, number, false>;
  }>;
  readonly leaveGroup: Api<{
    readonly groupId: Field<string, string, false>;
    readonly memberId: Field<string, string, true>;
    readonly members: Field<Decoded<{
      readonly memberId: Field<string, string, false>;
      readonly groupInstanceId: Field<string | null, string | null, false>;
      readonly reason: Field<string | null, string | null, true>;
    }>[], readonly Encodable<{
      readonly memberId: Field<string, string, false>;
      readonly groupInstanceId: Field<string | null, string | null, false>;
      readonly reason: Field<string | null, string | null, true>;
    }>[], true>;
  }, {
    readonly throttleTimeMs: Field<number, number, true>;
    readonly errorCode: Field<number, number, false>;
    readonly members: Field<Decoded<{
      readonly memberId: Field<string, string, false>;
      readonly groupInstanceId: Field<string | null, string | null, false>;
      readonly errorCode: Field<number, number, false>;
    }>[], readonly Encodable<{
      readonly memberId: Field<string, string, false>;
      readonly groupInstanceId: Field<string | null, string | null, false>;
      readonly errorCode: Field<number, number, false>;
    }>[], true>;
  }>;
  readonly syncGroup: Api<{
    readonly groupId: Field<string, string, false>;
    readonly generationId: Field<number, number, false>;
    readonly memberId: Field<string, string, false>;
    readonly groupInstanceId: Field<string | null, string | null, true>;
    readonly protocolType: Field<string | null, string | null, true>;
    readonly protocolName: Field<string | null, string | null, true>;
    readonly assignments: Field<Decoded<{
      readonly memberId: Field<string, string, false>;
      readonly assignment: Field<Uint8Array<ArrayBufferLike>, Uint8Array<ArrayBufferLike>, false>;
    }>[], readonly Encodable<{
      readonly memberId: Field<string, string, false>;
      readonly assignment: Field<Uint8Array<ArrayBufferLike>, Uint8Array<ArrayBufferLike>, false>;
    }>[], false>;
  }, {
    readonly throttleTimeMs: Field<number, number, true>;
    readonly errorCode: Field<number, number, false>;
    readonly protocolType: Field<string | null, string | null, true>;
    readonly protocolName: Field<string | null, string | null, true>;
    readonly assignment: Field<Uint8Array<ArrayBufferLike>, Uint8Array<ArrayBufferLike>, false>;
  }>;
  readonly describeGroups: Api<{
    readonly groups: Field<string[], readonly string[], false>;
    readonly includeAuthorizedOperations: Field<boolean, boolean, true>;
  }, {
    readonly throttleTimeMs: Field<number, number, true>;
    readonly groups: Field<Decoded<{
      readonly errorCode: Field<number, number, false>;
      readonly errorMessage: Field<string | null, string | null, true>;
      readonly groupId: Field<string, string, false>;
      readonly groupState: Field<string, string, false>;
      readonly protocolType: Field<string, string, false>;
      readonly protocolData: Field<string, string, false>;
      readonly members: Field<Decoded<{
        readonly memberId: Field<string, string, false>;
        readonly groupInstanceId: Field<string | null, string | null, true>;
        readonly clientId: Field<string, string, false>;
        readonly clientHost: Field<string, string, false>;
        readonly memberMetadata: Field<Uint8Array<ArrayBufferLike>, Uint8Array<ArrayBufferLike>, false>;
        readonly memberAssignment: Field<Uint8Array<ArrayBufferLike>, Uint8Array<ArrayBufferLike>, false>;
      }>[], readonly Encodable<{
        readonly memberId: Field<string, string, false>;
        readonly groupInstanceId: Field<string | null, string | null, true>;
        readonly clientId: Field<string, string, false>;
        readonly clientHost: Field<string, string, false>;
        readonly memberMetadata: Field<Uint8Array<ArrayBufferLike>, Uint8Array<ArrayBufferLike>, false>;
        readonly memberAssignment: Field<Uint8Array<ArrayBufferLike>, Uint8Array<ArrayBufferLike>, false>;
      }>[], false>;
      readonly authorizedOperations: Field<number, number, true>;
    }>[], readonly Encodable<{
      readonly errorCode: Field<number, number, false>;
      readonly errorMessage: Field<string | null, string | null, true>;
      readonly groupId: Field<string, string, false>;
      readonly groupState: Field<string, string, false>;
      readonly protocolType: Field<string, string, false>;
      readonly protocolData: Field<string, string, false>;
      readonly members: Field<Decoded<{
        readonly memberId: Field<string, string, false>;
        readonly groupInstanceId: Field<string | null, string | null, true>;
        readonly clientId: Field<string, string, false>;
        readonly clientHost: Field<string, string, false>;
        readonly memberMetadata: Field<Uint8Array<ArrayBufferLike>, Uint8Array<ArrayBufferLike>, false>;
        readonly memberAssignment: Field<Uint8Array<ArrayBufferLike>, Uint8Array<ArrayBufferLike>, false>;
      }>[], readonly Encodable<{
        readonly memberId: Field<string, string, false>;
        readonly groupInstanceId: Field<string | null, string | null, true>;
        readonly clientId: Field<string, string, false>;
        readonly clientHost: Field<string, string, false>;
        readonly memberMetadata: Field<Uint8Array<ArrayBufferLike>, Uint8Array<ArrayBufferLike>, false>;
        readonly memberAssignment: Field<Uint8Array<ArrayBufferLike>, Uint8Array<ArrayBufferLike>, false>;
      }>[], false>;
      readonly authorizedOperations: Field<number, number, true>;
    }>[], false>;
  }>;
  readonly listGroups: Api<{
    readonly statesFilter: Field<string[], readonly string[], true>;
    readonly typesFilter: Field<string[], readonly string[], true>;
  }, {
    readonly throttleTimeMs: Field<number, number, true>;
    readonly errorCode: Field<number, number, false>;
    readonly groups: Field<Decoded<{
      readonly groupId: Field<string, string, false>;
      readonly protocolType: Field<string, string, false>;
      readonly groupState: Field<string, string, true>;
      readonly groupType: Field<string, string, true>;
    }>[], readonly Encodable<{
      readonly groupId: Field<string, string, false>;
      readonly protocolType: Field<string, string, false>;
      readonly groupState: Field<string, string, true>;
      readonly groupType: Field<string, string, true>;
    }>[], false>;
  }>;
  readonly saslHandshake: Api<{
    readonly mechanism: Field<string, string, false>;
  }, {
    readonly errorCode: Field<number, number, false>;
    readonly mechanisms: Field<string[], readonly string[], false>;
  }>;
  readonly apiVersions: Api<{
    readonly clientSoftwareName: Field<string, string, true>;
    readonly clientSoftwareVersion: Field<string, string, true>;
  }, {
    readonly errorCode: Field<number, number, false>;
    readonly apiKeys: Field<Decoded<{
      readonly apiKey: Field<number, number, false>;
      readonly minVersion: Field<number, number, false>;
      readonly maxVersion: Field<number, number, false>;
    }>[], readonly Encodable<{
      readonly apiKey: Field<number, number, false>;
      readonly minVersion: Field<number, number, false>;
      readonly maxVersion: Field<number, number, false>;
    }>[], false>;
    readonly throttleTimeMs: Field<number, number, true>;
    readonly supportedFeatures: Field<Decoded<{
      readonly name: Field<string, string, false>;
      readonly minVersion: Field<number, number, false>;
      readonly maxVersion: Field<number, number, false>;
    }>[], readonly Encodable<{
      readonly name: Field<string, string, false>;
      readonly minVersion: Field<number, number, false>;
      readonly maxVersion: Field<number, number, false>;
    }>[], true>;
    readonly finalizedFeaturesEpoch: Field<number, number, true>;
    readonly finalizedFeatures: Field<Decoded<{
      readonly name: Field<string, string, false>;
      readonly maxVersionLevel: Field<number, number, false>;
      readonly minVersionLevel: Field<number, number, false>;
    }>[], readonly Encodable<{
      readonly name: Field<string, string, false>;
      readonly maxVersionLevel: Field<number, number, false>;
      readonly minVersionLevel: Field<number, number, false>;
    }>[], true>;
    readonly zkMigrationReady: Field<boolean, boolean, true>;
  }>;
  readonly createTopics: Api<{
    readonly topics: Field<Decoded<{
      readonly name: Field<string, string, false>;
      readonly numPartitions: Field<number, number, false>;
      readonly replicationFactor: Field<number, number, false>;
      readonly assignments: Field<Decoded<{
        readonly partitionIndex: Field<number, number, false>;
        readonly brokerIds: Field<number[], readonly number[], false>;
      }>[], readonly Encodable<{
        readonly partitionIndex: Field<number, number, false>;
        readonly brokerIds: Field<number[], readonly number[], false>;
      }>[], false>;
      readonly configs: Field<Decoded<{
        readonly name: Field<string, string, false>;
        readonly value: Field<string | null, string | null, false>;
      }>[], readonly Encodable<{
        readonly name: Field<string, string, false>;
        readonly value: Field<string | null, string | null, false>;
      }>[], false>;
    }>[], readonly Encodable<{
      readonly name: Field<string, string, false>;
      readonly numPartitions: Field<number, number, false>;
      readonly replicationFactor: Field<number, number, false>;
      readonly assignments: Field<Decoded<{
        readonly partitionIndex: Field<number, number, false>;
        readonly brokerIds: Field<number[], readonly number[], false>;
      }>[], readonly Encodable<{
        readonly partitionIndex: Field<number, number, false>;
        readonly brokerIds: Field<number[], readonly number[], false>;
      }>[], false>;
      readonly configs: Field<Decoded<{
        readonly name: Field<string, string, false>;
        readonly value: Field<string | null, string | null, false>;
      }>[], readonly Encodable<{
        readonly name: Field<string, string, false>;
        readonly value: Field<string | null, string | null, false>;
      }>[], false>;
    }>[], false>;
    readonly timeoutMs: Field<number, number, false>;
    readonly validateOnly: Field<boolean, boolean, false>;
  }, {
    readonly throttleTimeMs: Field<number, number, false>;
    readonly topics: Field<Decoded<{
      readonly name: Field<string, string, false>;
      readonly topicId: Field<Uuid, string, true>;
      readonly errorCode: Field<number, number, false>;
      readonly errorMessage: Field<string | null, string | null, false>;
      readonly topicConfigErrorCode: Field<number, number, true>;
      readonly numPartitions: Field<number, number, true>;
      readonly replicationFactor: Field<number, number, true>;
      readonly configs: Field<Decoded<{
        readonly name: Field<string, string, false>;
        readonly value: Field<string | null, string | null, false>;
        readonly readOnly: Field<boolean, boolean, false>;
        readonly configSource: Field<number, number, false>;
        readonly isSensitive: Field<boolean, boolean, false>;
      }>[] | null, readonly Encodable<{
        readonly name: Field<string, string, false>;
        readonly value: Field<string | null, string | null, false>;
        readonly readOnly: Field<boolean, boolean, false>;
        readonly configSource: Field<number, number, false>;
        readonly isSensitive: Field<boolean, boolean, false>;
      }>[] | null, true>;
    }>[], readonly Encodable<{
      readonly name: Field<string, string, false>;
      readonly topicId: Field<Uuid, string, true>;
      readonly errorCode: Field<number, number, false>;
      readonly errorMessage: Field<string | null, string | null, false>;
      readonly topicConfigErrorCode: Field<number, number, true>;
      readonly numPartitions: Field<number, number, true>;
      readonly replicationFactor: Field<number, number, true>;
      readonly configs: Field<Decoded<{
        readonly name: Field<string, string, false>;
        readonly value: Field<string | null, string | null, false>;
        readonly readOnly: Field<boolean, boolean, false>;
        readonly configSource: Field<number, number, false>;
        readonly isSensitive: Field<boolean, boolean, false>;
      }>[] | null, readonly Encodable<{
        readonly name: Field<string, string, false>;
        readonly value: Field<string | null, string | null, false>;
        readonly readOnly: Field<boolean, boolean, false>;
        readonly configSource: Field<number, number, false>;
        readonly isSensitive: Field<boolean, boolean, false>;
      }>[] | null, true>;
    }>[], false>;
  }>;
  readonly deleteTopics: Api<{
    readonly topics: Field<Decoded<{
      readonly name: Field<string | null, string | null, false>;
      readonly topicId: Field<Uuid, string, false>;
    }>[], readonly Encodable<{
      readonly name: Field<string | null, string | null, false>;
      readonly topicId: Field<Uuid, string, false>;
    }>[], true>;
    readonly topicNames: Field<string[], readonly string[], true>;
    readonly timeoutMs: Field<number, number, false>;
  }, {
    readonly throttleTimeMs: Field<number, number, false>;
    readonly responses: Field<Decoded<{
      readonly name: Field<string | null, string | null, false>;
      readonly topicId: Field<Uuid, string, true>;
      readonly errorCode: Field<number, number, false>;
      readonly errorMessage: Field<string | null, string | null, true>;
    }>[], readonly Encodable<{
      readonly name: Field<string | null, string | null, false>;
      readonly topicId: Field<Uuid, string, true>;
      readonly errorCode: Field<number, number, false>;
      readonly errorMessage: Field<string | null, string | null, true>;
    }>[], false>;
  }>;
  readonly deleteRecords: Api<{
    readonly topics: Field<Decoded<{
      readonly name: Field<string, string, false>;
      readonly partitions: Field<Decoded<{
        readonly partitionIndex: Field<number, number, false>;
        readonly offset: Field<number, number, false>;
      }>[], readonly Encodable<{
        readonly partitionIndex: Field<number, number, false>;
        readonly offset: Field<number, number, false>;
      }>[], false>;
    }>[], readonly Encodable<{
      readonly name: Field<string, string, false>;
      readonly partitions: Field<Decoded<{
        readonly partitionIndex: Field<number, number, false>;
        readonly offset: Field<number, number, false>;
      }>[], readonly Encodable<{
        readonly partitionIndex: Field<number, number, false>;
        readonly offset: Field<number, number, false>;
      }>[], false>;
    }>[], false>;
    readonly timeoutMs: Field<number, number, false>;
  }, {
    readonly throttleTimeMs: Field<number, number, false>;
    readonly topics: Field<Decoded<{
      readonly name: Field<string, string, false>;
      readonly partitions: Field<Decoded<{
        readonly partitionIndex: Field<number, number, false>;
        readonly lowWatermark: Field<number, number, false>;
        readonly errorCode: Field<number, number, false>;
      }>[], readonly Encodable<{
        readonly partitionIndex: Field<number, number, false>;
        readonly lowWatermark: Field<number, number, false>;
        readonly errorCode: Field<number, number, false>;
      }>[], false>;
    }>[], readonly Encodable<{
      readonly name: Field<string, string, false>;
      readonly partitions: Field<Decoded<{
        readonly partitionIndex: Field<number, number, false>;
        readonly lowWatermark: Field<number, number, false>;
        readonly errorCode: Field<number, number, false>;
      }>[], readonly Encodable<{
        readonly partitionIndex: Field<number, number, false>;
        readonly lowWatermark: Field<number, number, false>;
        readonly errorCode: Field<number, number, false>;
      }>[], false>;
    }>[], false>;
  }>;
  readonly initProducerId: Api<{
    readonly transactionalId: Field<string | null, string | null, false>;
    readonly transactionTimeoutMs: Field<number, number, false>;
    readonly producerId: Field<number, number, true>;
    readonly producerEpoch: Field<number, number, true>;
    readonly enable2Pc: Field<boolean, boolean, true>;
    readonly keepPreparedTxn: Field<boolean, boolean, true>;
  }, {
    readonly throttleTimeMs: Field<number, number, false>;
    readonly errorCode: Field<number, number, false>;
    readonly producerId: Field<number, number, false>;
    readonly producerEpoch: Field<number, number, false>;
    readonly ongoingTxnProducerId: Field<number, number, true>;
    readonly ongoingTxnProducerEpoch: Field<number, number, true>;
  }>;
  readonly offsetForLeaderEpoch: Api<{
    readonly replicaId: Field<number, number, true>;
    readonly topics: Field<Decoded<{
      readonly topic: Field<string, string, false>;
      readonly partitions: Field<Decoded<{
        readonly partition: Field<number, number, false>;
        readonly currentLeaderEpoch: Field<number, number, false>;
        readonly leaderEpoch: Field<number, number, false>;
      }>[], readonly Encodable<{
        readonly partition: Field<number, number, false>;
        readonly currentLeaderEpoch: Field<number, number, false>;
        readonly leaderEpoch: Field<number, number, false>;
      }>[], false>;
    }>[], readonly Encodable<{
      readonly topic: Field<string, string, false>;
      readonly partitions: Field<Decoded<{
        readonly partition: Field<number, number, false>;
        readonly currentLeaderEpoch: Field<number, number, false>;
        readonly leaderEpoch: Field<number, number, false>;
      }>[], readonly Encodable<{
        readonly partition: Field<number, number, false>;
        readonly currentLeaderEpoch: Field<number, number, false>;
        readonly leaderEpoch: Field<number, number, false>;
      }>[], false>;
    }>[], false>;
  }, {
    readonly throttleTimeMs: Field<number, number, false>;
    readonly topics: Field<Decoded<{
      readonly topic: Field<string, string, false>;
      readonly partitions: Field<Decoded<{
        readonly errorCode: Field<number, number, false>;
        readonly partition: Field<number, number, false>;
        readonly leaderEpoch: Field<number, number, false>;
        readonly endOffset: Field<number, number, false>;
      }>[], readonly Encodable<{
        readonly errorCode: Field<number, number, false>;
        readonly partition: Field<number, number, false>;
        readonly leaderEpoch: Field<number, number, false>;
        readonly endOffset: Field<number, number, false>;
      }>[], false>;
    }>[], readonly Encodable<{
      readonly topic: Field<string, string, false>;
      readonly partitions: Field<Decoded<{
        readonly errorCode: Field<number, number, false>;
        readonly partition: Field<number, number, false>;
        readonly leaderEpoch: Field<number, number, false>;
        readonly endOffset: Field<number, number, false>;
      }>[], readonly Encodable<{
        readonly errorCode: Field<number, number, false>;
        readonly partition: Field<number, number, false>;
        readonly leaderEpoch: Field<number, number, false>;
        readonly endOffset: Field<number, number, false>;
      }>[], false>;
    }>[], false>;
  }>;
  readonly addPartitionsToTxn: Api<{
    readonly transactions: Field<Decoded<{
      readonly transactionalId: Field<string, string, false>;
      readonly producerId: Field<number, number, false>;
      readonly producerEpoch: Field<number, number, false>;
      readonly verifyOnly: Field<boolean, boolean, false>;
      readonly topics: Field<Decoded<{
        readonly name: Field<string, string, false>;
        readonly partitions: Field<number[], readonly number[], false>;
      }>[], readonly Encodable<{
        readonly name: Field<string, string, false>;
        readonly partitions: Field<number[], readonly number[], false>;
      }>[], false>;
    }>[], readonly Encodable<{
      readonly transactionalId: Field<string, string, false>;
      readonly producerId: Field<number, number, false>;
      readonly producerEpoch: Field<number, number, false>;
      readonly verifyOnly: Field<boolean, boolean, false>;
      readonly topics: Field<Decoded<{
        readonly name: Field<string, string, false>;
        readonly partitions: Field<number[], readonly number[], false>;
      }>[], readonly Encodable<{
        readonly name: Field<string, string, false>;
        readonly partitions: Field<number[], readonly number[], false>;
      }>[], false>;
    }>[], true>;
    readonly v3AndBelowTransactionalId: Field<string, string, true>;
    readonly v3AndBelowProducerId: Field<number, number, true>;
    readonly v3AndBelowProducerEpoch: Field<number, number, true>;
    readonly v3AndBelowTopics: Field<Decoded<{
      readonly name: Field<string, string, false>;
      readonly partitions: Field<number[], readonly number[], false>;
    }>[], readonly Encodable<{
      readonly name: Field<string, string, false>;
      readonly partitions: Field<number[], readonly number[], false>;
    }>[], true>;
  }, {
    readonly throttleTimeMs: Field<number, number, false>;
    readonly errorCode: Field<number, number, true>;
    readonly resultsByTransaction: Field<Decoded<{
      readonly transactionalId: Field<string, string, false>;
      readonly topicResults: Field<Decoded<{
        readonly name: Field<string, string, false>;
        readonly resultsByPartition: Field<Decoded<{
          readonly partitionIndex: Field<number, number, false>;
          readonly partitionErrorCode: Field<number, number, false>;
        }>[], readonly Encodable<{
          readonly partitionIndex: Field<number, number, false>;
          readonly partitionErrorCode: Field<number, number, false>;
        }>[], false>;
      }>[], readonly Encodable<{
        readonly name: Field<string, string, false>;
        readonly resultsByPartition: Field<Decoded<{
          readonly partitionIndex: Field<number, number, false>;
          readonly partitionErrorCode: Field<number, number, false>;
        }>[], readonly Encodable<{
          readonly partitionIndex: Field<number, number, false>;
          readonly partitionErrorCode: Field<number, number, false>;
        }>[], false>;
      }>[], false>;
    }>[], readonly Encodable<{
      readonly transactionalId: Field<string, string, false>;
      readonly topicResults: Field<Decoded<{
        readonly name: Field<string, string, false>;
        readonly resultsByPartition: Field<Decoded<{
          readonly partitionIndex: Field<number, number, false>;
          readonly partitionErrorCode: Field<number, number, false>;
        }>[], readonly Encodable<{
          readonly partitionIndex: Field<number, number, false>;
          readonly partitionErrorCode: Field<number, number, false>;
        }>[], false>;
      }>[], readonly Encodable<{
        readonly name: Field<string, string, false>;
        readonly resultsByPartition: Field<Decoded<{
          readonly partitionIndex: Field<number, number, false>;
          readonly partitionErrorCode: Field<number, number, false>;
        }>[], readonly Encodable<{
          readonly partitionIndex: Field<number, number, false>;
          readonly partitionErrorCode: Field<number, number, false>;
        }>[], false>;
      }>[], false>;
    }>[], true>;
    readonly resultsByTopicV3AndBelow: Field<Decoded<{
      readonly name: Field<string, string, false>;
      readonly resultsByPartition: Field<Decoded<{
        readonly partitionIndex: Field<number, number, false>;
        readonly partitionErrorCode: Field<number, number, false>;
      }>[], readonly Encodable<{
        readonly partitionIndex: Field<number, number, false>;
        readonly partitionErrorCode: Field<number, number, false>;
      }>[], false>;
    }>[], readonly Encodable<{
      readonly name: Field<string, string, false>;
      readonly resultsByPartition: Field<Decoded<{
        readonly partitionIndex: Field<number, number, false>;
        readonly partitionErrorCode: Field<number, number, false>;
      }>[], readonly Encodable<{
        readonly partitionIndex: Field<number, number, false>;
        readonly partitionErrorCode: Field<number, number, false>;
      }>[], false>;
    }>[], true>;
  }>;
  readonly addOffsetsToTxn: Api<{
    readonly transactionalId: Field<string, string, false>;
    readonly producerId: Field<number, number, false>;
    readonly producerEpoch: Field<number, number, false>;
    readonly groupId: Field<string, string, false>;
  }, {
    readonly throttleTimeMs: Field<number, number, false>;
    readonly errorCode: Field<number, number, false>;
  }>;
  readonly endTxn: Api<{
    readonly transactionalId: Field<string, string, false>;
    readonly producerId: Field<number, number, false>;
    readonly producerEpoch: Field<number, number, false>;
    readonly committed: Field<boolean, boolean, false>;
  }, {
    readonly throttleTimeMs: Field<number, number, false>;
    readonly errorCode: Field<number, number, false>;
    readonly producerId: Field<number, number, true>;
    readonly producerEpoch: Field<number, number, true>;
  }>;
  readonly writeTxnMarkers: Api<{
    readonly markers: Field<Decoded<{
      readonly producerId: Field<number, number, false>;
      readonly producerEpoch: Field<number, number, false>;
      readonly transactionResult: Field<boolean, boolean, false>;
      readonly topics: Field<Decoded<{
        readonly name: Field<string, string, false>;
        readonly partitionIndexes: Field<number[], readonly number[], false>;
      }>[], readonly Encodable<{
        readonly name: Field<string, string, false>;
        readonly partitionIndexes: Field<number[], readonly number[], false>;
      }>[], false>;
      readonly coordinatorEpoch: Field<number, number, false>;
      readonly transactionVersion: Field<number, number, true>;
    }>[], readonly Encodable<{
      readonly producerId: Field<number, number, false>;
      readonly producerEpoch: Field<number, number, false>;
      readonly transactionResult: Field<boolean, boolean, false>;
      readonly topics: Field<Decoded<{
        readonly name: Field<string, string, false>;
        readonly partitionIndexes: Field<number[], readonly number[], false>;
      }>[], readonly Encodable<{
        readonly name: Field<string, string, false>;
        readonly partitionIndexes: Field<number[], readonly number[], false>;
      }>[], false>;
      readonly coordinatorEpoch: Field<number, number, false>;
      readonly transactionVersion: Field<number, number, true>;
    }>[], false>;
  }, {
    readonly markers: Field<Decoded<{
      readonly producerId: Field<number, number, false>;
      readonly topics: Field<Decoded<{
        readonly name: Field<string, string, false>;
        readonly partitions: Field<Decoded<{
          readonly partitionIndex: Field<number, number, false>;
          readonly errorCode: Field<number, number, false>;
        }>[], readonly Encodable<{
          readonly partitionIndex: Field<number, number, false>;
          readonly errorCode: Field<number, number, false>;
        }>[], false>;
      }>[], readonly Encodable<{
        readonly name: Field<string, string, false>;
        readonly partitions: Field<Decoded<{
          readonly partitionIndex: Field<number, number, false>;
          readonly errorCode: Field<number, number, false>;
        }>[], readonly Encodable<{
          readonly partitionIndex: Field<number, number, false>;
          readonly errorCode: Field<number, number, false>;
        }>[], false>;
      }>[], false>;
    }>[], readonly Encodable<{
      readonly producerId: Field<number, number, false>;
      readonly topics: Field<Decoded<{
        readonly name: Field<string, string, false>;
        readonly partitions: Field<Decoded<{
          readonly partitionIndex: Field<number, number, false>;
          readonly errorCode: Field<number, number, false>;
        }>[], readonly Encodable<{
          readonly partitionIndex: Field<number, number, false>;
          readonly errorCode: Field<number, number, false>;
        }>[], false>;
      }>[], readonly Encodable<{
        readonly name: Field<string, string, false>;
        readonly partitions: Field<Decoded<{
          readonly partitionIndex: Field<number, number, false>;
          readonly errorCode: Field<number, number, false>;
        }>[], readonly Encodable<{
          readonly partitionIndex: Field<number, number, false>;
          readonly errorCode: Field<number, number, false>;
        }>[], false>;
      }>[], false>;
    }>[], false>;
  }>;
  readonly txnOffsetCommit: Api<{
    readonly transactionalId: Field<string, string, false>;
    readonly groupId: Field<string, string, false>;
    readonly producerId: Field<number, number, false>;
    readonly producerEpoch: Field<number, number, false>;
    readonly generationId: Field<number, number, true>;
    readonly memberId: Field<string, string, true>;
    readonly groupInstanceId: Field<string | null, string | null, true>;
    readonly topics: Field<Decoded<{
      readonly name: Field<string, string, false>;
      readonly partitions: Field<Decoded<{
        readonly partitionIndex: Field<number, number, false>;
        readonly committedOffset: Field<number, number, false>;
        readonly committedLeaderEpoch: Field<number, number, true>;
        readonly committedMetadata: Field<string | null, string | null, false>;
      }>[], readonly Encodable<{
        readonly partitionIndex: Field<number, number, false>;
        readonly committedOffset: Field<number, number, false>;
        readonly committedLeaderEpoch: Field<number, number, true>;
        readonly committedMetadata: Field<string | null, string | null, false>;
      }>[], false>;
    }>[], readonly Encodable<{
      readonly name: Field<string, string, false>;
      readonly partitions: Field<Decoded<{
        readonly partitionIndex: Field<number, number, false>;
        readonly committedOffset: Field<number, number, false>;
        readonly committedLeaderEpoch: Field<number, number, true>;
        readonly committedMetadata: Field<string | null, string | null, false>;
      }>[], readonly Encodable<{
        readonly partitionIndex: Field<number, number, false>;
        readonly committedOffset: Field<number, number, false>;
        readonly committedLeaderEpoch: Field<number, number, true>;
        readonly committedMetadata: Field<string | null, string | null, false>;
      }>[], false>;
    }>[], false>;
  }, {
    readonly throttleTimeMs: Field<number, number, false>;
    readonly topics: Field<Decoded<{
      readonly name: Field<string, string, false>;
      readonly partitions: Field<Decoded<{
        readonly partitionIndex: Field<number, number, false>;
        readonly errorCode: Field<number, number, false>;
      }>[], readonly Encodable<{
        readonly partitionIndex: Field<number, number, false>;
        readonly errorCode: Field<number, number, false>;
      }>[], false>;
    }>[], readonly Encodable<{
      readonly name: Field<string, string, false>;
      readonly partitions: Field<Decoded<{
        readonly partitionIndex: Field<number, number, false>;
        readonly errorCode: Field<number, number, false>;
      }>[], readonly Encodable<{
        readonly partitionIndex: Field<number, number, false>;
        readonly errorCode: Field<number, number, false>;
      }>[], false>;
    }>[], false>;
  }>;
  readonly describeAcls: Api<{
    readonly resourceTypeFilter: Field<number, number, false>;
    readonly resourceNameFilter: Field<string | null, string | null, false>;
    readonly patternTypeFilter: Field<number, number, false>;
    readonly principalFilter: Field<string | null, string | null, false>;
    readonly hostFilter: Field<string | null, string | null, false>;
    readonly operation: Field<number, number, false>;
    readonly permissionType: Field<number, number, false>;
  }, {
    readonly throttleTimeMs: Field<number, number, false>;
    readonly errorCode: Field<number, number, false>;
    readonly errorMessage: Field<string | null, string | null, false>;
    readonly resources: Field<Decoded<{
      readonly resourceType: Field<number, number, false>;
      readonly resourceName: Field<string, string, false>;
      readonly patternType: Field<number, number, false>;
      readonly acls: Field<Decoded<{
        readonly principal: Field<string, string, false>;
        readonly host: Field<string, string, false>;
        readonly operation: Field<number, number, false>;
        readonly permissionType: Field<number, number, false>;
      }>[], readonly Encodable<{
        readonly principal: Field<string, string, false>;
        readonly host: Field<string, string, false>;
        readonly operation: Field<number, number, false>;
        readonly permissionType: Field<number, number, false>;
      }>[], false>;
    }>[], readonly Encodable<{
      readonly resourceType: Field<number, number, false>;
      readonly resourceName: Field<string, string, false>;
      readonly patternType: Field<number, number, false>;
      readonly acls: Field<Decoded<{
        readonly principal: Field<string, string, false>;
        readonly host: Field<string, string, false>;
        readonly operation: Field<number, number, false>;
        readonly permissionType: Field<number, number, false>;
      }>[], readonly Encodable<{
        readonly principal: Field<string, string, false>;
        readonly host: Field<string, string, false>;
        readonly operation: Field<number, number, false>;
        readonly permissionType: Field<number, number, false>;
      }>[], false>;
    }>[], false>;
  }>;
  readonly describeConfigs: Api<{
    readonly resources: Field<Decoded<{
      readonly resourceType: Field<number, number, false>;
      readonly resourceName: Field<string, string, false>;
      readonly configurationKeys: Field<string[] | null, readonly string[] | null, false>;
    }>[], readonly Encodable<{
      readonly resourceType: Field<number, number, false>;
      readonly resourceName: Field<string, string, false>;
      readonly configurationKeys: Field<string[] | null, readonly string[] | null, false>;
    }>[], false>;
    readonly includeSynonyms: Field<boolean, boolean, false>;
    readonly includeDocumentation: Field<boolean, boolean, true>;
  }, {
    readonly throttleTimeMs: Field<number, number, false>;
    readonly results: Field<Decoded<{
      readonly errorCode: Field<number, number, false>;
      readonly errorMessage: Field<string | null, string | null, false>;
      readonly resourceType: Field<number, number, false>;
      readonly resourceName: Field<string, string, false>;
      readonly configs: Field<Decoded<{
        readonly name: Field<string, string, false>;
        readonly value: Field<string | null, string | null, false>;
        readonly readOnly: Field<boolean, boolean, false>;
        readonly configSource: Field<number, number, false>;
        readonly isSensitive: Field<boolean, boolean, false>;
        readonly synonyms: Field<Decoded<{
          readonly name: Field<string, string, false>;
          readonly value: Field<string | null, string | null, false>;
          readonly source: Field<number, number, false>;
        }>[], readonly Encodable<{
          readonly name: Field<string, string, false>;
          readonly value: Field<string | null, string | null, false>;
          readonly source: Field<number, number, false>;
        }>[], false>;
        readonly configType: Field<number, number, true>;
        readonly documentation: Field<string | null, string | null, true>;
      }>[], readonly Encodable<{
        readonly name: Field<string, string, false>;
        readonly value: Field<string | null, string | null, false>;
        readonly readOnly: Field<boolean, boolean, false>;
        readonly configSource: Field<number, number, false>;
        readonly isSensitive: Field<boolean, boolean, false>;
        readonly synonyms: Field<Decoded<{
          readonly name: Field<string, string, false>;
          readonly value: Field<string | null, string | null, false>;
          readonly source: Field<number, number, false>;
        }>[], readonly Encodable<{
          readonly name: Field<string, string, false>;
          readonly value: Field<string | null, string | null, false>;
          readonly source: Field<number, number, false>;
        }>[], false>;
        readonly configType: Field<number, number, true>;
        readonly documentation: Field<string | null, string | null, true>;
      }>[], false>;
    }>[], readonly Encodable<{
      readonly errorCode: Field<number, number, false>;
      readonly errorMessage: Field<string | null, string | null, false>;
      readonly resourceType: Field<number, number, false>;
      readonly resourceName: Field<string, string, false>;
      readonly configs: Field<Decoded<{
        readonly name: Field<string, string, false>;
        readonly value: Field<string | null, string | null, false>;
        readonly readOnly: Field<boolean, boolean, false>;
        readonly configSource: Field<number, number, false>;
        readonly isSensitive: Field<boolean, boolean, false>;
        readonly synonyms: Field<Decoded<{
          readonly name: Field<string, string, false>;
          readonly value: Field<string | null, string | null, false>;
          readonly source: Field<number, number, false>;
        }>[], readonly Encodable<{
          readonly name: Field<string, string, false>;
          readonly value: Field<string | null, string | null, false>;
          readonly source: Field<number, number, false>;
        }>[], false>;
        readonly configType: Field<number, number, true>;
        readonly documentation: Field<string | null, string | null, true>;
      }>[], readonly Encodable<{
        readonly name: Field<string, string, false>;
        readonly value: Field<string | null, string | null, false>;
        readonly readOnly: Field<boolean, boolean, false>;
        readonly configSource: Field<number, number, false>;
        readonly isSensitive: Field<boolean, boolean, false>;
        readonly synonyms: Field<Decoded<{
          readonly name: Field<string, string, false>;
          readonly value: Field<string | null, string | null, false>;
          readonly source: Field<number, number, false>;
        }>[], readonly Encodable<{
          readonly name: Field<string, string, false>;
          readonly value: Field<string | null, string | null, false>;
          readonly source: Field<number, number, false>;
        }>[], false>;
        readonly configType: Field<number, number, true>;
        readonly documentation: Field<string | null, string | null, true>;
      }>[], false>;
    }>[], false>;
  }>;
  readonly alterConfigs: Api<{
    readonly resources: Field<Decoded<{
      readonly resourceType: Field<number, number, false>;
      readonly resourceName: Field<string, string, false>;
      readonly configs: Field<Decoded<{
        readonly name: Field<string, string, false>;
        readonly value: Field<string | null, string | null, false>;
      }>[], readonly Encodable<{
        readonly name: Field<string, string, false>;
        readonly value: Field<string | null, string | null, false>;
      }>[], false>;
    }>[], readonly Encodable<{
      readonly resourceType: Field<number, number, false>;
      readonly resourceName: Field<string, string, false>;
      readonly configs: Field<Decoded<{
        readonly name: Field<string, string, false>;
        readonly value: Field<string | null, string | null, false>;
      }>[], readonly Encodable<{
        readonly name: Field<string, string, false>;
        readonly value: Field<string | null, string | null, false>;
      }>[], false>;
    }>[], false>;
    readonly validateOnly: Field<boolean, boolean, false>;
  }, {
    readonly throttleTimeMs: Field<number, number, false>;
    readonly responses: Field<Decoded<{
      readonly errorCode: Field<number, number, false>;
      readonly errorMessage: Field<string | null, string | null, false>;
      readonly resourceType: Field<number, number, false>;
      readonly resourceName: Field<string, string, false>;
    }>[], readonly Encodable<{
      readonly errorCode: Field<number, number, false>;
      readonly errorMessage: Field<string | null, string | null, false>;
      readonly resourceType: Field<number, number, false>;
      readonly resourceName: Field<string, string, false>;
    }>[], false>;
  }>;
  readonly describeLogDirs: Api<{
    readonly topics: Field<Decoded<{
      readonly topic: Field<string, string, false>;
      readonly partitions: Field<number[], readonly number[], false>;
    }>[] | null, readonly Encodable<{
      readonly topic: Field<string, string, false>;
      readonly partitions: Field<number[], readonly number[], false>;
    }>[] | null, false>;
  }, {
    readonly throttleTimeMs: Field<number, number, false>;
    readonly errorCode: Field<number, number, true>;
    readonly results: Field<Decoded<{
      readonly errorCode: Field<number, number, false>;
      readonly logDir: Field<string, string, false>;
      readonly topics: Field<Decoded<{
        readonly name: Field<string, string, false>;
        readonly partitions: Field<Decoded<{
          readonly partitionIndex: Field<number, number, false>;
          readonly partitionSize: Field<number, number, false>;
          readonly offsetLag: Field<number, number, false>;
          readonly isFutureKey: Field<boolean, boolean, false>;
        }>[], readonly Encodable<{
          readonly partitionIndex: Field<number, number, false>;
          readonly partitionSize: Field<number, number, false>;
          readonly offsetLag: Field<number, number, false>;
          readonly isFutureKey: Field<boolean, boolean, false>;
        }>[], false>;
      }>[], readonly Encodable<{
        readonly name: Field<string, string, false>;
        readonly partitions: Field<Decoded<{
          readonly partitionIndex: Field<number, number, false>;
          readonly partitionSize: Field<number, number, false>;
          readonly offsetLag: Field<number, number, false>;
          readonly isFutureKey: Field<boolean, boolean, false>;
        }>[], readonly Encodable<{
          readonly partitionIndex: Field<number, number, false>;
          readonly partitionSize: Field<number, number, false>;
          readonly offsetLag: Field<number, number, false>;
          readonly isFutureKey: Field<boolean, boolean, false>;
        }>[], false>;
      }>[], false>;
      readonly totalBytes: Field<number, number, true>;
      readonly usableBytes: Field<number, number, true>;
      readonly isCordoned: Field<boolean, boolean, true>;
    }>[], readonly Encodable<{
      readonly errorCode: Field<number, number, false>;
      readonly logDir: Field<string, string, false>;
      readonly topics: Field<Decoded<{
        readonly name: Field<string, string, false>;
        readonly partitions: Field<Decoded<{
          readonly partitionIndex: Field<number, number, false>;
          readonly partitionSize: Field<number, number, false>;
          readonly offsetLag: Field<number, number, false>;
          readonly isFutureKey: Field<boolean, boolean, false>;
        }>[], readonly Encodable<{
          readonly partitionIndex: Field<number, number, false>;
          readonly partitionSize: Field<number, number, false>;
          readonly offsetLag: Field<number, number, false>;
          readonly isFutureKey: Field<boolean, boolean, false>;
        }>[], false>;
      }>[], readonly Encodable<{
        readonly name: Field<string, string, false>;
        readonly partitions: Field<Decoded<{
          readonly partitionIndex: Field<number, number, false>;
          readonly partitionSize: Field<number, number, false>;
          readonly offsetLag: Field<number, number, false>;
          readonly isFutureKey: Field<boolean, boolean, false>;
        }>[], readonly Encodable<{
          readonly partitionIndex: Field<number, number, false>;
          readonly partitionSize: Field<number, number, false>;
          readonly offsetLag: Field<number, number, false>;
          readonly isFutureKey: Field<boolean, boolean, false>;
        }>[], false>;
      }>[], false>;
      readonly totalBytes: Field<number, number, true>;
      readonly usableBytes: Field<number, number, true>;
      readonly isCordoned: Field<boolean, boolean, true>;
    }>[], false>;
  }>;
  readonly createPartitions: Api<{
    readonly topics: Field<Decoded<{
      readonly name: Field<string, string, false>;
      readonly count: Field<number, number, false>;
      readonly assignments: Field<Decoded<{
        readonly brokerIds: Field<number[], readonly number[], false>;
      }>[] | null, readonly Encodable<{
        readonly brokerIds: Field<number[], readonly number[], false>;
      }>[] | null, false>;
    }>[], readonly Encodable<{
      readonly name: Field<string, string, false>;
      readonly count: Field<number, number, false>;
      readonly assignments: Field<Decoded<{
        readonly brokerIds: Field<number[], readonly number[], false>;
      }>[] | null, readonly Encodable<{
        readonly brokerIds: Field<number[], readonly number[], false>;
      }>[] | null, false>;
    }>[], false>;
    readonly timeoutMs: Field<number, number, false>;
    readonly validateOnly: Field<boolean, boolean, false>;
  }, {
    readonly throttleTimeMs: Field<number, number, false>;
    readonly results: Field<Decoded<{
      readonly name: Field<string, string, false>;
      readonly errorCode: Field<number, number, false>;
      readonly errorMessage: Field<string | null, string | null, false>;
    }>[], readonly Encodable<{
      readonly name: Field<string, string, false>;
      readonly errorCode: Field<number, number, false>;
      readonly errorMessage: Field<string | null, string | null, false>;
    }>[], false>;
  }>;
  readonly deleteGroups: Api<{
    readonly groupsNames: Field<string[], readonly string[], false>;
  }, {
    readonly throttleTimeMs: Field<number, number, false>;
    readonly results: Field<Decoded<{
      readonly groupId: Field<string, string, false>;
      readonly errorCode: Field<number, number, false>;
    }>[], readonly Encodable<{
      readonly groupId: Field<string, string, false>;
      readonly errorCode: Field<number, number, false>;
    }>[], false>;
  }>;
  readonly electLeaders: Api<{
    readonly electionType: Field<number, number, true>;
    readonly topicPartitions: Field<Decoded<{
      readonly topic: Field<string, string, false>;
      readonly partitions: Field<number[], readonly number[], false>;
    }>[] | null, readonly Encodable<{
      readonly topic: Field<string, string, false>;
      readonly partitions: Field<number[], readonly number[], false>;
    }>[] | null, false>;
    readonly timeoutMs: Field<number, number, false>;
  }, {
    readonly throttleTimeMs: Field<number, number, false>;
    readonly errorCode: Field<number, number, true>;
    readonly replicaElectionResults: Field<Decoded<{
      readonly topic: Field<string, string, false>;
      readonly partitionResult: Field<Decoded<{
        readonly partitionId: Field<number, number, false>;
        readonly errorCode: Field<number, number, false>;
        readonly errorMessage: Field<string | null, string | null, false>;
      }>[], readonly Encodable<{
        readonly partitionId: Field<number, number, false>;
        readonly errorCode: Field<number, number, false>;
        readonly errorMessage: Field<string | null, string | null, false>;
      }>[], false>;
    }>[], readonly Encodable<{
      readonly topic: Field<string, string, false>;
      readonly partitionResult: Field<Decoded<{
        readonly partitionId: Field<number, number, false>;
        readonly errorCode: Field<number, number, false>;
        readonly errorMessage: Field<string | null, string | null, false>;
      }>[], readonly Encodable<{
        readonly partitionId: Field<number, number, false>;
        readonly errorCode: Field<number, number, false>;
        readonly errorMessage: Field<string | null, string | null, false>;
      }>[], false>;
    }>[], false>;
  }>;
  readonly incrementalAlterConfigs: Api<{
    readonly resources: Field<Decoded<{
      readonly resourceType: Field<number, number, false>;
      readonly resourceName: Field<string, string, false>;
      readonly configs: Field<Decoded<{
        readonly name: Field<string, string, false>;
        readonly configOperation: Field<number, number, false>;
        readonly value: Field<string | null, string | null, false>;
      }>[], readonly Encodable<{
        readonly name: Field<string, string, false>;
        readonly configOperation: Field<number, number, false>;
        readonly value: Field<string | null, string | null, false>;
      }>[], false>;
    }>[], readonly Encodable<{
      readonly resourceType: Field<number, number, false>;
      readonly resourceName: Field<string, string, false>;
      readonly configs: Field<Decoded<{
        readonly name: Field<string, string, false>;
        readonly configOperation: Field<number, number, false>;
        readonly value: Field<string | null, string | null, false>;
      }>[], readonly Encodable<{
        readonly name: Field<string, string, false>;
        readonly configOperation: Field<number, number, false>;
        readonly value: Field<string | null, string | null, false>;
      }>[], false>;
    }>[], false>;
    readonly validateOnly: Field<boolean, boolean, false>;
  }, {
    readonly throttleTimeMs: Field<number, number, false>;
    readonly responses: Field<Decoded<{
      readonly errorCode: Field<number, number, false>;
      readonly errorMessage: Field<string | null, string | null, false>;
      readonly resourceType: Field<number, number, false>;
      readonly resourceName: Field<string, string, false>;
    }>[], readonly Encodable<{
      readonly errorCode: Field<number, number, false>;
      readonly errorMessage: Field<string | null, string | null, false>;
      readonly resourceType: Field<number, number, false>;
      readonly resourceName: Field<string, string, false>;
    }>[], false>;
  }>;
  readonly alterPartitionReassignments: Api<{
    readonly timeoutMs: Field<number, number, false>;
    readonly allowReplicationFactorChange: Field<boolean, boolean, true>;
    readonly topics: Field<Decoded<{
      readonly name: Field<string, string, false>;
      readonly partitions: Field<Decoded<{
        readonly partitionIndex: Field<number, number, false>;
        readonly replicas: Field<number[] | null, readonly number[] | null, false>;
      }>[], readonly Encodable<{
        readonly partitionIndex: Field<number, number, false>;
        readonly replicas: Field<number[] | null, readonly number[] | null, false>;
      }>[], false>;
    }>[], readonly Encodable<{
      readonly name: Field<string, string, false>;
      readonly partitions: Field<Decoded<{
        readonly partitionIndex: Field<number, number, false>;
        readonly replicas: Field<number[] | null, readonly number[] | null, false>;
      }>[], readonly Encodable<{
        readonly partitionIndex: Field<number, number, false>;
        readonly replicas: Field<number[] | null, readonly number[] | null, false>;
      }>[], false>;
    }>[], false>;
  }, {
    readonly throttleTimeMs: Field<number, number, false>;
    readonly allowReplicationFactorChange: Field<boolean, boolean, true>;
    readonly errorCode: Field<number, number, false>;
    readonly errorMessage: Field<string | null, string | null, false>;
    readonly responses: Field<Decoded<{
      readonly name: Field<string, string, false>;
      readonly partitions: Field<Decoded<{
        readonly partitionIndex: Field<number, number, false>;
        readonly errorCode: Field<number, number, false>;
        readonly errorMessage: Field<string | null, string | null, false>;
      }>[], readonly Encodable<{
        readonly partitionIndex: Field<number, number, false>;
        readonly errorCode: Field<number, number, false>;
        readonly errorMessage: Field<string | null, string | null, false>;
      }>[], false>;
    }>[], readonly Encodable<{
      readonly name: Field<string, string, false>;
      readonly partitions: Field<Decoded<{
        readonly partitionIndex: Field<number, number, false>;
        readonly errorCode: Field<number, number, false>;
        readonly errorMessage: Field<string | null, string | null, false>;
      }>[], readonly Encodable<{
        readonly partitionIndex: Field<number, number, false>;
        readonly errorCode: Field<number, number, false>;
        readonly errorMessage: Field<string | null, string | null, false>;
      }>[], false>;
    }>[], false>;
  }>;
  readonly listPartitionReassignments: Api<{
    readonly timeoutMs: Field<number, number, false>;
    readonly topics: Field<Decoded<{
      readonly name: Field<string, string, false>;
      readonly partitionIndexes: Field<number[], readonly number[], false>;
    }>[] | null, readonly Encodable<{
      readonly name: Field<string, string, false>;
      readonly partitionIndexes: Field<number[], readonly number[], false>;
    }>[] | null, false>;
  }, {
    readonly throttleTimeMs: Field<number, number, false>;
    readonly errorCode: Field<number, number, false>;
    readonly errorMessage: Field<string | null, string | null, false>;
    readonly topics: Field<Decoded<{
      readonly name: Field<string, string, false>;
      readonly partitions: Field<Decoded<{
        readonly partitionIndex: Field<number, number, false>;
        readonly replicas: Field<number[], readonly number[], false>;
        readonly addingReplicas: Field<number[], readonly number[], false>;
        readonly removingReplicas: Field<number[], readonly number[], false>;
      }>[], readonly Encodable<{
        readonly partitionIndex: Field<number, number, false>;
        readonly replicas: Field<number[], readonly number[], false>;
        readonly addingReplicas: Field<number[], readonly number[], false>;
        readonly removingReplicas: Field<number[], readonly number[], false>;
      }>[], false>;
    }>[], readonly Encodable<{
      readonly name: Field<string, string, false>;
      readonly partitions: Field<Decoded<{
        readonly partitionIndex: Field<number, number, false>;
        readonly replicas: Field<number[], readonly number[], false>;
        readonly addingReplicas: Field<number[], readonly number[], false>;
        readonly removingReplicas: Field<number[], readonly number[], false>;
      }>[], readonly Encodable<{
        readonly partitionIndex: Field<number, number, false>;
        readonly replicas: Field<number[], readonly number[], false>;
        readonly addingReplicas: Field<number[], readonly number[], false>;
        readonly removingReplicas: Field<number[], readonly number[], false>;
      }>[], false>;
    }>[], false>;
  }>;
  readonly offsetDelete: Api<{
    readonly groupId: Field<string, string, false>;
    readonly topics: Field<Decoded<{
      readonly name: Field<string, string, false>;
      readonly partitions: Field<Decoded<{
        readonly partitionIndex: Field<number, number, false>;
      }>[], readonly Encodable<{
        readonly partitionIndex: Field<number, number, false>;
      }>[], false>;
    }>[], readonly Encodable<{
      readonly name: Field<string, string, false>;
      readonly partitions: Field<Decoded<{
        readonly partitionIndex: Field<number, number, false>;
      }>[], readonly Encodable<{
        readonly partitionIndex: Field<number, number, false>;
      }>[], false>;
    }>[], false>;
  }, {
    readonly errorCode: Field<number, number, false>;
    readonly throttleTimeMs: Field<number, number, false>;
    readonly topics: Field<Decoded<{
      readonly name: Field<string, string, false>;
      readonly partitions: Field<Decoded<{
        readonly partitionIndex: Field<number, number, false>;
        readonly errorCode: Field<number, number, false>;
      }>[], readonly Encodable<{
        readonly partitionIndex: Field<number, number, false>;
        readonly errorCode: Field<number, number, false>;
      }>[], false>;
    }>[], readonly Encodable<{
      readonly name: Field<string, string, false>;
      readonly partitions: Field<Decoded<{
        readonly partitionIndex: Field<number, number, false>;
        readonly errorCode: Field<number, number, false>;
      }>[], readonly Encodable<{
        readonly partitionIndex: Field<number, number, false>;
        readonly errorCode: Field<number, number, false>;
      }>[], false>;
    }>[], false>;
  }>;
  readonly describeQuorum: Api<{
    readonly topics: Field<Decoded<{
      readonly topicName: Field<string, string, false>;
      readonly partitions: Field<Decoded<{
        readonly partitionIndex: Field<number, number, false>;
      }>[], readonly Encodable<{
        readonly partitionIndex: Field<number, number, false>;
      }>[], false>;
    }>[], readonly Encodable<{
      readonly topicName: Field<string, string, false>;
      readonly partitions: Field<Decoded<{
        readonly partitionIndex: Field<number, number, false>;
      }>[], readonly Encodable<{
        readonly partitionIndex: Field<number, number, false>;
      }>[], false>;
    }>[], false>;
  }, {
    readonly errorCode: Field<number, number, false>;
    readonly errorMessage: Field<string | null, string | null, true>;
    readonly topics: Field<Decoded<{
      readonly topicName: Field<string, string, false>;
      readonly partitions: Field<Decoded<{
        readonly partitionIndex: Field<number, number, false>;
        readonly errorCode: Field<number, number, false>;
        readonly errorMessage: Field<string | null, string | null, true>;
        readonly leaderId: Field<number, number, false>;
        readonly leaderEpoch: Field<number, number, false>;
        readonly highWatermark: Field<number, number, false>;
        readonly currentVoters: Field<Decoded<{
          readonly replicaId: Field<number, number, false>;
          readonly replicaDirectoryId: Field<Uuid, string, true>;
          readonly logEndOffset: Field<number, number, false>;
          readonly lastFetchTimestamp: Field<number, number, true>;
          readonly lastCaughtUpTimestamp: Field<number, number, true>;
        }>[], readonly Encodable<{
          readonly replicaId: Field<number, number, false>;
          readonly replicaDirectoryId: Field<Uuid, string, true>;
          readonly logEndOffset: Field<number, number, false>;
          readonly lastFetchTimestamp: Field<number, number, true>;
          readonly lastCaughtUpTimestamp: Field<number, number, true>;
        }>[], false>;
        readonly observers: Field<Decoded<{
          readonly replicaId: Field<number, number, false>;
          readonly replicaDirectoryId: Field<Uuid, string, true>;
          readonly logEndOffset: Field<number, number, false>;
          readonly lastFetchTimestamp: Field<number, number, true>;
          readonly lastCaughtUpTimestamp: Field<number, number, true>;
        }>[], readonly Encodable<{
          readonly replicaId: Field<number, number, false>;
          readonly replicaDirectoryId: Field<Uuid, string, true>;
          readonly logEndOffset: Field<number, number, false>;
          readonly lastFetchTimestamp: Field<number, number, true>;
          readonly lastCaughtUpTimestamp: Field<number, number, true>;
        }>[], false>;
      }>[], readonly Encodable<{
        readonly partitionIndex: Field<number, number, false>;
        readonly errorCode: Field<number, number, false>;
        readonly errorMessage: Field<string | null, string | null, true>;
        readonly leaderId: Field<number, number, false>;
        readonly leaderEpoch: Field<number, number, false>;
        readonly highWatermark: Field<number, number, false>;
        readonly currentVoters: Field<Decoded<{
          readonly replicaId: Field<number, number, false>;
          readonly replicaDirectoryId: Field<Uuid, string, true>;
          readonly logEndOffset: Field<number, number, false>;
          readonly lastFetchTimestamp: Field<number, number, true>;
          readonly lastCaughtUpTimestamp: Field<number, number, true>;
        }>[], readonly Encodable<{
          readonly replicaId: Field<number, number, false>;
          readonly replicaDirectoryId: Field<Uuid, string, true>;
          readonly logEndOffset: Field<number, number, false>;
          readonly lastFetchTimestamp: Field<number, number, true>;
          readonly lastCaughtUpTimestamp: Field<number, number, true>;
        }>[], false>;
        readonly observers: Field<Decoded<{
          readonly replicaId: Field<number, number, false>;
          readonly replicaDirectoryId: Field<Uuid, string, true>;
          readonly logEndOffset: Field<number, number, false>;
          readonly lastFetchTimestamp: Field<number, number, true>;
          readonly lastCaughtUpTimestamp: Field<number, number, true>;
        }>[], readonly Encodable<{
          readonly replicaId: Field<number, number, false>;
          readonly replicaDirectoryId: Field<Uuid, string, true>;
          readonly logEndOffset: Field<number, number, false>;
          readonly lastFetchTimestamp: Field<number, number, true>;
          readonly lastCaughtUpTimestamp: Field<number, number, true>;
        }>[], false>;
      }>[], false>;
    }>[], readonly Encodable<{
      readonly topicName: Field<string, string, false>;
      readonly partitions: Field<Decoded<{
        readonly partitionIndex: Field<number, number, false>;
        readonly errorCode: Field<number, number, false>;
        readonly errorMessage: Field<string | null, string | null, true>;
        readonly leaderId: Field<number, number, false>;
        readonly leaderEpoch: Field<number, number, false>;
        readonly highWatermark: Field<number, number, false>;
        readonly currentVoters: Field<Decoded<{
          readonly replicaId: Field<number, number, false>;
          readonly replicaDirectoryId: Field<Uuid, string, true>;
          readonly logEndOffset: Field<number, number, false>;
          readonly lastFetchTimestamp: Field<number, number, true>;
          readonly lastCaughtUpTimestamp: Field<number, number, true>;
        }>[], readonly Encodable<{
          readonly replicaId: Field<number, number, false>;
          readonly replicaDirectoryId: Field<Uuid, string, true>;
          readonly logEndOffset: Field<number, number, false>;
          readonly lastFetchTimestamp: Field<number, number, true>;
          readonly lastCaughtUpTimestamp: Field<number, number, true>;
        }>[], false>;
        readonly observers: Field<Decoded<{
          readonly replicaId: Field<number, number, false>;
          readonly replicaDirectoryId: Field<Uuid, string, true>;
          readonly logEndOffset: Field<number, number, false>;
          readonly lastFetchTimestamp: Field<number, number, true>;
          readonly lastCaughtUpTimestamp: Field<number, number, true>;
        }>[], readonly Encodable<{
          readonly replicaId: Field<number, number, false>;
          readonly replicaDirectoryId: Field<Uuid, string, true>;
          readonly logEndOffset: Field<number, number, false>;
          readonly lastFetchTimestamp: Field<number, number, true>;
          readonly lastCaughtUpTimestamp: Field<number, number, true>;
        }>[], false>;
      }>[], readonly Encodable<{
        readonly partitionIndex: Field<number, number, false>;
        readonly errorCode: Field<number, number, false>;
        readonly errorMessage: Field<string | null, string | null, true>;
        readonly leaderId: Field<number, number, false>;
        readonly leaderEpoch: Field<number, number, false>;
        readonly highWatermark: Field<number, number, false>;
        readonly currentVoters: Field<Decoded<{
          readonly replicaId: Field<number, number, false>;
          readonly replicaDirectoryId: Field<Uuid, string, true>;
          readonly logEndOffset: Field<number, number, false>;
          readonly lastFetchTimestamp: Field<number, number, true>;
          readonly lastCaughtUpTimestamp: Field<number, number, true>;
        }>[], readonly Encodable<{
          readonly replicaId: Field<number, number, false>;
          readonly replicaDirectoryId: Field<Uuid, string, true>;
          readonly logEndOffset: Field<number, number, false>;
          readonly lastFetchTimestamp: Field<number, number, true>;
          readonly lastCaughtUpTimestamp: Field<number, number, true>;
        }>[], false>;
        readonly observers: Field<Decoded<{
          readonly replicaId: Field<number, number, false>;
          readonly replicaDirectoryId: Field<Uuid, string, true>;
          readonly logEndOffset: Field<number, number, false>;
          readonly lastFetchTimestamp: Field<number, number, true>;
          readonly lastCaughtUpTimestamp: Field<number, number, true>;
        }>[], readonly Encodable<{
          readonly replicaId: Field<number, number, false>;
          readonly replicaDirectoryId: Field<Uuid, string, true>;
          readonly logEndOffset: Field<number, number, false>;
          readonly lastFetchTimestamp: Field<number, number, true>;
          readonly lastCaughtUpTimestamp: Field<number, number, true>;
        }>[], false>;
      }>[], false>;
    }>[], false>;
    readonly nodes: Field<Decoded<{
      readonly nodeId: Field<number, number, false>;
      readonly listeners: Field<Decoded<{
        readonly name: Field<string, string, false>;
        readonly host: Field<string, string, false>;
        readonly port: Field<number, number, false>;
      }>[], readonly Encodable<{
        readonly name: Field<string, string, false>;
        readonly host: Field<string, string, false>;
        readonly port: Field<number, number, false>;
      }>[], false>;
    }>[], readonly Encodable<{
      readonly nodeId: Field<number, number, false>;
      readonly listeners: Field<Decoded<{
        readonly name: Field<string, string, false>;
        readonly host: Field<string, string, false>;
        readonly port: Field<number, number, false>;
      }>[], readonly Encodable<{
        readonly name: Field<string, string, false>;
        readonly host: Field<string, string, false>;
        readonly port: Field<number, number, false>;
      }>[], false>;
    }>[], true>;
  }>;
  readonly describeCluster: Api<{
    readonly includeClusterAuthorizedOperations: Field<boolean, boolean, false>;
    readonly endpointType: Field<number, number, true>;
    readonly includeFencedBrokers: Field<boolean, boolean, true>;
  }, {
    readonly throttleTimeMs: Field<number, number, false>;
    readonly errorCode: Field<number, number, false>;
    readonly errorMessage: Field<string | null, string | null, false>;
    readonly endpointType: Field<number, number, true>;
    readonly clusterId: Field<string, string, false>;
    readonly controllerId: Field<number, number, false>;
    readonly brokers: Field<Decoded<{
      readonly brokerId: Field<number, number, false>;
      readonly host: Field<string, string, false>;
      readonly port: Field<number, number, false>;
      readonly rack: Field<string | null, string | null, false>;
      readonly isFenced: Field<boolean, boolean, true>;
    }>[], readonly Encodable<{
      readonly brokerId: Field<number, number, false>;
      readonly host: Field<string, string, false>;
      readonly port: Field<number, number, false>;
      readonly rack: Field<string | null, string | null, false>;
      readonly isFenced: Field<boolean, boolean, true>;
    }>[], false>;
    readonly clusterAuthorizedOperations: Field<number, number, false>;
  }>;
  readonly describeProducers: Api<{
    readonly topics: Field<Decoded<{
      readonly name: Field<string, string, false>;
      readonly partitionIndexes: Field<number[], readonly number[], false>;
    }>[], readonly Encodable<{
      readonly name: Field<string, string, false>;
      readonly partitionIndexes: Field<number[], readonly number[], false>;
    }>[], false>;
  }, {
    readonly throttleTimeMs: Field<number, number, false>;
    readonly topics: Field<Decoded<{
      readonly name: Field<string, string, false>;
      readonly partitions: Field<Decoded<{
        readonly partitionIndex: Field<number, number, false>;
        readonly errorCode: Field<number, number, false>;
        readonly errorMessage: Field<string | null, string | null, false>;
        readonly activeProducers: Field<Decoded<{
          readonly producerId: Field<number, number, false>;
          readonly producerEpoch: Field<number, number, false>;
          readonly lastSequence: Field<number, number, false>;
          readonly lastTimestamp: Field<number, number, false>;
          readonly coordinatorEpoch: Field<number, number, false>;
          readonly currentTxnStartOffset: Field<number, number, false>;
        }>[], readonly Encodable<{
          readonly producerId: Field<number, number, false>;
          readonly producerEpoch: Field<number, number, false>;
          readonly lastSequence: Field<number, number, false>;
          readonly lastTimestamp: Field<number, number, false>;
          readonly coordinatorEpoch: Field<number, number, false>;
          readonly currentTxnStartOffset: Field<number, number, false>;
        }>[], false>;
      }>[], readonly Encodable<{
        readonly partitionIndex: Field<number, number, false>;
        readonly errorCode: Field<number, number, false>;
        readonly errorMessage: Field<string | null, string | null, false>;
        readonly activeProducers: Field<Decoded<{
          readonly producerId: Field<number, number, false>;
          readonly producerEpoch: Field<number, number, false>;
          readonly lastSequence: Field<number, number, false>;
          readonly lastTimestamp: Field<number, number, false>;
          readonly coordinatorEpoch: Field<number, number, false>;
          readonly currentTxnStartOffset: Field<number, number, false>;
        }>[], readonly Encodable<{
          readonly producerId: Field<number, number, false>;
          readonly producerEpoch: Field<number, number, false>;
          readonly lastSequence: Field<number, number, false>;
          readonly lastTimestamp: Field<number, number, false>;
          readonly coordinatorEpoch: Field<number, number, false>;
          readonly currentTxnStartOffset: Field<number, number, false>;
        }>[], false>;
      }>[], false>;
    }>[], readonly Encodable<{
      readonly name: Field<string, string, false>;
      readonly partitions: Field<Decoded<{
        readonly partitionIndex: Field<number, number, false>;
        readonly errorCode: Field<number, number, false>;
        readonly errorMessage: Field<string | null, string | null, false>;
        readonly activeProducers: Field<Decoded<{
          readonly producerId: Field<number, number, false>;
          readonly producerEpoch: Field<number, number, false>;
          readonly lastSequence: Field<number, number, false>;
          readonly lastTimestamp: Field<number, number, false>;
          readonly coordinatorEpoch: Field<number, number, false>;
          readonly currentTxnStartOffset: Field<number, number, false>;
        }>[], readonly Encodable<{
          readonly producerId: Field<number, number, false>;
          readonly producerEpoch: Field<number, number, false>;
          readonly lastSequence: Field<number, number, false>;
          readonly lastTimestamp: Field<number, number, false>;
          readonly coordinatorEpoch: Field<number, number, false>;
          readonly currentTxnStartOffset: Field<number, number, false>;
        }>[], false>;
      }>[], readonly Encodable<{
        readonly partitionIndex: Field<number, number, false>;
        readonly errorCode: Field<number, number, false>;
        readonly errorMessage: Field<string | null, string | null, false>;
        readonly activeProducers: Field<Decoded<{
          readonly producerId: Field<number, number, false>;
          readonly producerEpoch: Field<number, number, false>;
          readonly lastSequence: Field<number, number, false>;
          readonly lastTimestamp: Field<number, number, false>;
          readonly coordinatorEpoch: Field<number, number, false>;
          readonly currentTxnStartOffset: Field<number, number, false>;
        }>[], readonly Encodable<{
          readonly producerId: Field<number, number, false>;
          readonly producerEpoch: Field<number, number, false>;
          readonly lastSequence: Field<number, number, false>;
          readonly lastTimestamp: Field<number, number, false>;
          readonly coordinatorEpoch: Field<number, number, false>;
          readonly currentTxnStartOffset: Field<number, number, false>;
        }>[], false>;
      }>[], false>;
    }>[], false>;
  }>;
  readonly unregisterBroker: Api<{
    readonly brokerId: Field<number, number, false>;
  }, {
    readonly throttleTimeMs: Field<number, number, false>;
    readonly errorCode: Field<number, number, false>;
    readonly errorMessage: Field<string | null, string | null, false>;
  }>;
  readonly describeTransactions: Api<{
    readonly transactionalIds: Field<string[], readonly string[], false>;
  }, {
    readonly throttleTimeMs: Field<number, number, false>;
    readonly transactionStates: Field<Decoded<{
      readonly errorCode: Field<number, number, false>;
      readonly transactionalId: Field<string, string, false>;
      readonly transactionState: Field<string, string, false>;
      readonly transactionTimeoutMs: Field<number, number, false>;
      readonly transactionStartTimeMs: Field<number, number, false>;
      readonly producerId: Field<number, number, false>;
      readonly producerEpoch: Field<number, number, false>;
      readonly topics: Field<Decoded<{
        readonly topic: Field<string, string, false>;
        readonly partitions: Field<number[], readonly number[], false>;
      }>[], readonly Encodable<{
        readonly topic: Field<string, string, false>;
        readonly partitions: Field<number[], readonly number[], false>;
      }>[], false>;
    }>[], readonly Encodable<{
      readonly errorCode: Field<number, number, false>;
      readonly transactionalId: Field<string, string, false>;
      readonly transactionState: Field<string, string, false>;
      readonly transactionTimeoutMs: Field<number, number, false>;
      readonly transactionStartTimeMs: Field<number, number, false>;
      readonly producerId: Field<number, number, false>;
      readonly producerEpoch: Field<number, number, false>;
      readonly topics: Field<Decoded<{
        readonly topic: Field<string, string, false>;
        readonly partitions: Field<number[], readonly number[], false>;
      }>[], readonly Encodable<{
        readonly topic: Field<string, string, false>;
        readonly partitions: Field<number[], readonly number[], false>;
      }>[], false>;
    }>[], false>;
  }>;
  readonly listTransactions: Api<{
    readonly stateFilters: Field<string[], readonly string[], false>;
    readonly producerIdFilters: Field<number[], readonly number[], false>;
    readonly durationFilter: Field<number, number, true>;
    readonly transactionalIdPattern: Field<string | null, string | null, true>;
  }, {
    readonly throttleTimeMs: Field<number, number, false>;
    readonly errorCode: Field<number, number, false>;
    readonly unknownStateFilters: Field<string[], readonly string[], false>;
    readonly transactionStates: Field<Decoded<{
      readonly transactionalId: Field<string, string, false>;
      readonly producerId: Field<number, number, false>;
      readonly transactionState: Field<string, string, false>;
    }>[], readonly Encodable<{
      readonly transactionalId: Field<string, string, false>;
      readonly producerId: Field<number, number, false>;
      readonly transactionState: Field<string, string, false>;
    }>[], false>;
  }>;
  readonly listConfigResources: Api<{
    readonly resourceTypes: Field<number[], readonly number[], true>;
  }, {
    readonly throttleTimeMs: Field<number, number, false>;
    readonly errorCode: Field<number, number, false>;
    readonly configResources: Field<Decoded<{
      readonly resourceName: Field<string, string, false>;
      readonly resourceType: Field<number, number, true>;
    }>[], readonly Encodable<{
      readonly resourceName: Field<string, string, false>;
      readonly resourceType: Field<number, number, true>;
    }>[], false>;
  }>;
  readonly describeTopicPartitions: Api<{
    readonly topics: Field<Decoded<{
      readonly name: Field<string, string, false>;
    }>[], readonly Encodable<{
      readonly name: Field<string, string, false>;
    }>[], false>;
    readonly responsePartitionLimit: Field<number, number, false>;
    readonly cursor: Field<Decoded<{
      readonly topicName: Field<string, string, false>;
      readonly partitionIndex: Field<number, number, false>;
    }> | null, Encodable<{
      readonly topicName: Field<string, string, false>;
      readonly partitionIndex: Field<number, number, false>;
    }> | null, false>;
  }, {
    readonly throttleTimeMs: Field<number, number, false>;
    readonly topics: Field<Decoded<{
      readonly errorCode: Field<number, number, false>;
      readonly name: Field<string | null, string | null, false>;
      readonly topicId: Field<Uuid, string, false>;
      readonly isInternal: Field<boolean, boolean, false>;
      readonly partitions: Field<Decoded<{
        readonly errorCode: Field<number, number, false>;
        readonly partitionIndex: Field<number, number, false>;
        readonly leaderId: Field<number, number, false>;
        readonly leaderEpoch: Field<number, number, false>;
        readonly replicaNodes: Field<number[], readonly number[], false>;
        readonly isrNodes: Field<number[], readonly number[], false>;
        readonly eligibleLeaderReplicas: Field<number[] | null, readonly number[] | null, false>;
        readonly lastKnownElr: Field<number[] | null, readonly number[] | null, false>;
        readonly offlineReplicas: Field<number[], readonly number[], false>;
      }>[], readonly Encodable<{
        readonly errorCode: Field<number, number, false>;
        readonly partitionIndex: Field<number, number, false>;
        readonly leaderId: Field<number, number, false>;
        readonly leaderEpoch: Field<number, number, false>;
        readonly replicaNodes: Field<number[], readonly number[], false>;
        readonly isrNodes: Field<number[], readonly number[], false>;
        readonly eligibleLeaderReplicas: Field<number[] | null, readonly number[] | null, false>;
        readonly lastKnownElr: Field<number[] | null, readonly number[] | null, false>;
        readonly offlineReplicas: Field<number[], readonly number[], false>;
      }>[], false>;
      readonly topicAuthorizedOperations: Field<number, number, false>;
    }>[], readonly Encodable<{
      readonly errorCode: Field<number, number, false>;
      readonly name: Field<string | null, string | null, false>;
      readonly topicId: Field<Uuid, string, false>;
      readonly isInternal: Field<boolean, boolean, false>;
      readonly partitions: Field<Decoded<{
        readonly errorCode: Field<number, number, false>;
        readonly partitionIndex: Field<number, number, false>;
        readonly leaderId: Field<number, number, false>;
        readonly leaderEpoch: Field<number, number, false>;
        readonly replicaNodes: Field<number[], readonly number[], false>;
        readonly isrNodes: Field<number[], readonly number[], false>;
        readonly eligibleLeaderReplicas: Field<number[] | null, readonly number[] | null, false>;
        readonly lastKnownElr: Field<number[] | null, readonly number[] | null, false>;
        readonly offlineReplicas: Field<number[], readonly number[], false>;
      }>[], readonly Encodable<{
        readonly errorCode: Field<number, number, false>;
        readonly partitionIndex: Field<number, number, false>;
        readonly leaderId: Field<number, number, false>;
        readonly leaderEpoch: Field<number, number, false>;
        readonly replicaNodes: Field<number[], readonly number[], false>;
        readonly isrNodes: Field<number[], readonly number[], false>;
        readonly eligibleLeaderReplicas: Field<number[] | null, readonly number[] | null, false>;
        readonly lastKnownElr: Field<number[] | null, readonly number[] | null, false>;
        readonly offlineReplicas: Field<number[], readonly number[], false>;
      }>[], false>;
      readonly topicAuthorizedOperations: Field<number, number, false>;
    }>[], false>;
    readonly nextCursor: Field<Decoded<{
      readonly topicName: Field<string, string, false>;
      readonly partitionIndex: Field<number, number, false>;
    }> | null, Encodable<{
      readonly topicName: Field<string, string, false>;
      readonly partitionIndex: Field<number, number, false>;
    }> | null, false>;
  }>;
  readonly addRaftVoter: Api<{
    readonly clusterId: Field<string | null, string | null, false>;
    readonly timeoutMs: Field<number, number, false>;
    readonly voterId: Field<number, number, false>;
    readonly voterDirectoryId: Field<Uuid, string, false>;
    readonly listeners: Field<Decoded<{
      readonly name: Field<string, string, false>;
      readonly host: Field<string, string, false>;
      readonly port: Field<number, number, false>;
    }>[], readonly Encodable<{
      readonly name: Field<string, string, false>;
      readonly host: Field<string, string, false>;
      readonly port: Field<number, number, false>;
    }>[], false>;
    readonly ackWhenCommitted: Field<boolean, boolean, true>;
  }, {
    readonly throttleTimeMs: Field<number, number, false>;
    readonly errorCode: Field<number, number, false>;
    readonly errorMessage: Field<string | null, string | null, false>;
  }>;
  readonly removeRaftVoter: Api<{
    readonly clusterId: Field<string | null, string | null, false>;
    readonly voterId: Field<number, number, false>;
    readonly voterDirectoryId: Field<Uuid, string, false>;
  }, {
    readonly throttleTimeMs: Field<number, number, false>;
    readonly errorCode: Field<number, number, false>;
    readonly errorMessage: Field<string | null, string | null, false>;
  }>;
};
type Apis = typeof apis;
type ApiName = keyof Apis;
/**
 * Kafka's error codes: what a response says went wrong. Outcomes of the protocol are these values, never exceptions.
 * `retriable` is what Kafka's own clients do: the same request may succeed later, perhaps after a metadata refresh.
 */
declare const table: {
  readonly UNKNOWN_SERVER_ERROR: {
    readonly code: -1;
    readonly retriable: false;
    readonly text: string;
  };
  readonly NONE: {
    readonly code: 0;
    readonly retriable: false;
    readonly text: string;
  };
  readonly OFFSET_OUT_OF_RANGE: {
    readonly code: 1;
    readonly retriable: false;
    readonly text: string;
  };
  readonly CORRUPT_MESSAGE: {
    readonly code: 2;
    readonly retriable: true;
    readonly text: string;
  };
  readonly UNKNOWN_TOPIC_OR_PARTITION: {
    readonly code: 3;
    readonly retriable: true;
    readonly text: string;
  };
  readonly INVALID_FETCH_SIZE: {
    readonly code: 4;
    readonly retriable: false;
    readonly text: string;
  };
  readonly LEADER_NOT_AVAILABLE: {
    readonly code: 5;
    readonly retriable: true;
    readonly text: string;
  };
  readonly NOT_LEADER_OR_FOLLOWER: {
    readonly code: 6;
    readonly retriable: true;
    readonly text: string;
  };
  readonly REQUEST_TIMED_OUT: {
    readonly code: 7;
    readonly retriable: true;
    readonly text: string;
  };
  readonly BROKER_NOT_AVAILABLE: {
    readonly code: 8;
    readonly retriable: false;
    readonly text: string;
  };
  readonly REPLICA_NOT_AVAILABLE: {
    readonly code: 9;
    readonly retriable: true;
    readonly text: string;
  };
  readonly MESSAGE_TOO_LARGE: {
    readonly code: 10;
    readonly retriable: false;
    readonly text: string;
  };
  readonly STALE_CONTROLLER_EPOCH: {
    readonly code: 11;
    readonly retriable: false;
    readonly text: string;
  };
  readonly OFFSET_METADATA_TOO_LARGE: {
    readonly code: 12;
    readonly retriable: false;
    readonly text: string;
  };
  readonly NETWORK_EXCEPTION: {
    readonly code: 13;
    readonly retriable: true;
    readonly text: string;
  };
  readonly COORDINATOR_LOAD_IN_PROGRESS: {
    readonly code: 14;
    readonly retriable: true;
    readonly text: string;
  };
  readonly COORDINATOR_NOT_AVAILABLE: {
    readonly code: 15;
    readonly retriable: true;
    readonly text: string;
  };
  readonly NOT_COORDINATOR: {
    readonly code: 16;
    readonly retriable: true;
    readonly text: string;
  };
  readonly INVALID_TOPIC_EXCEPTION: {
    readonly code: 17;
    readonly retriable: false;
    readonly text: string;
  };
  readonly RECORD_LIST_TOO_LARGE: {
    readonly code: 18;
    readonly retriable: false;
    readonly text: string;
  };
  readonly NOT_ENOUGH_REPLICAS: {
    readonly code: 19;
    readonly retriable: true;
    readonly text: string;
  };
  readonly NOT_ENOUGH_REPLICAS_AFTER_APPEND: {
    readonly code: 20;
    readonly retriable: true;
    readonly text: string;
  };
  readonly INVALID_REQUIRED_ACKS: {
    readonly code: 21;
    readonly retriable: false;
    readonly text: string;
  };
  readonly ILLEGAL_GENERATION: {
    readonly code: 22;
    readonly retriable: false;
    readonly text: string;
  };
  readonly INCONSISTENT_GROUP_PROTOCOL: {
    readonly code: 23;
    readonly retriable: false;
    readonly text: string;
  };
  readonly INVALID_GROUP_ID: {
    readonly code: 24;
    readonly retriable: false;
    readonly text: string;
  };
  readonly UNKNOWN_MEMBER_ID: {
    readonly code: 25;
    readonly retriable: false;
    readonly text: string;
  };
  readonly INVALID_SESSION_TIMEOUT: {
    readonly code: 26;
    readonly retriable: false;
    readonly text: string;
  };
  readonly REBALANCE_IN_PROGRESS: {
    readonly code: 27;
    readonly retriable: false;
    readonly text: string;
  };
  readonly INVALID_COMMIT_OFFSET_SIZE: {
    readonly code: 28;
    readonly retriable: false;
    readonly text: string;
  };
  readonly TOPIC_AUTHORIZATION_FAILED: {
    readonly code: 29;
    readonly retriable: false;
    readonly text: string;
  };
  readonly GROUP_AUTHORIZATION_FAILED: {
    readonly code: 30;
    readonly retriable: false;
    readonly text: string;
  };
  readonly CLUSTER_AUTHORIZATION_FAILED: {
    readonly code: 31;
    readonly retriable: false;
    readonly text: string;
  };
  readonly INVALID_TIMESTAMP: {
    readonly code: 32;
    readonly retriable: false;
    readonly text: string;
  };
  readonly UNSUPPORTED_SASL_MECHANISM: {
    readonly code: 33;
    readonly retriable: false;
    readonly text: string;
  };
  readonly ILLEGAL_SASL_STATE: {
    readonly code: 34;
    readonly retriable: false;
    readonly text: string;
  };
  readonly UNSUPPORTED_VERSION: {
    readonly code: 35;
    readonly retriable: false;
    readonly text: string;
  };
  readonly TOPIC_ALREADY_EXISTS: {
    readonly code: 36;
    readonly retriable: false;
    readonly text: string;
  };
  readonly INVALID_PARTITIONS: {
    readonly code: 37;
    readonly retriable: false;
    readonly text: string;
  };
  readonly INVALID_REPLICATION_FACTOR: {
    readonly code: 38;
    readonly retriable: false;
    readonly text: string;
  };
  readonly INVALID_REPLICA_ASSIGNMENT: {
    readonly code: 39;
    readonly retriable: false;
    readonly text: string;
  };
  readonly INVALID_CONFIG: {
    readonly code: 40;
    readonly retriable: false;
    readonly text: string;
  };
  readonly NOT_CONTROLLER: {
    readonly code: 41;
    readonly retriable: true;
    readonly text: string;
  };
  readonly INVALID_REQUEST: {
    readonly code: 42;
    readonly retriable: false;
    readonly text: string;
  };
  readonly UNSUPPORTED_FOR_MESSAGE_FORMAT: {
    readonly code: 43;
    readonly retriable: false;
    readonly text: string;
  };
  readonly POLICY_VIOLATION: {
    readonly code: 44;
    readonly retriable: false;
    readonly text: string;
  };
  readonly OUT_OF_ORDER_SEQUENCE_NUMBER: {
    readonly code: 45;
    readonly retriable: false;
    readonly text: string;
  };
  readonly DUPLICATE_SEQUENCE_NUMBER: {
    readonly code: 46;
    readonly retriable: false;
    readonly text: string;
  };
  readonly INVALID_PRODUCER_EPOCH: {
    readonly code: 47;
    readonly retriable: false;
    readonly text: string;
  };
  readonly INVALID_TXN_STATE: {
    readonly code: 48;
    readonly retriable: false;
    readonly text: string;
  };
  readonly INVALID_PRODUCER_ID_MAPPING: {
    readonly code: 49;
    readonly retriable: false;
    readonly text: string;
  };
  readonly INVALID_TRANSACTION_TIMEOUT: {
    readonly code: 50;
    readonly retriable: false;
    readonly text: string;
  };
  readonly CONCURRENT_TRANSACTIONS: {
    readonly code: 51;
    readonly retriable: true;
    readonly text: string;
  };
  readonly TRANSACTION_COORDINATOR_FENCED: {
    readonly code: 52;
    readonly retriable: false;
    readonly text: string;
  };
  readonly TRANSACTIONAL_ID_AUTHORIZATION_FAILED: {
    readonly code: 53;
    readonly retriable: false;
    readonly text: string;
  };
  readonly SECURITY_DISABLED: {
    readonly code: 54;
    readonly retriable: false;
    readonly text: string;
  };
  readonly OPERATION_NOT_ATTEMPTED: {
    readonly code: 55;
    readonly retriable: false;
    readonly text: string;
  };
  readonly KAFKA_STORAGE_ERROR: {
    readonly code: 56;
    readonly retriable: true;
    readonly text: string;
  };
  readonly LOG_DIR_NOT_FOUND: {
    readonly code: 57;
    readonly retriable: false;
    readonly text: string;
  };
  readonly SASL_AUTHENTICATION_FAILED: {
    readonly code: 58;
    readonly retriable: false;
    readonly text: string;
  };
  readonly UNKNOWN_PRODUCER_ID: {
    readonly code: 59;
    readonly retriable: false;
    readonly text: string;
  };
  readonly REASSIGNMENT_IN_PROGRESS: {
    readonly code: 60;
    readonly retriable: false;
    readonly text: string;
  };
  readonly DELEGATION_TOKEN_AUTH_DISABLED: {
    readonly code: 61;
    readonly retriable: false;
    readonly text: string;
  };
  readonly DELEGATION_TOKEN_NOT_FOUND: {
    readonly code: 62;
    readonly retriable: false;
    readonly text: string;
  };
  readonly DELEGATION_TOKEN_OWNER_MISMATCH: {
    readonly code: 63;
    readonly retriable: false;
    readonly text: string;
  };
  readonly DELEGATION_TOKEN_REQUEST_NOT_ALLOWED: {
    readonly code: 64;
    readonly retriable: false;
    readonly text: string;
  };
  readonly DELEGATION_TOKEN_AUTHORIZATION_FAILED: {
    readonly code: 65;
    readonly retriable: false;
    readonly text: string;
  };
  readonly DELEGATION_TOKEN_EXPIRED: {
    readonly code: 66;
    readonly retriable: false;
    readonly text: string;
  };
  readonly INVALID_PRINCIPAL_TYPE: {
    readonly code: 67;
    readonly retriable: false;
    readonly text: string;
  };
  readonly NON_EMPTY_GROUP: {
    readonly code: 68;
    readonly retriable: false;
    readonly text: string;
  };
  readonly GROUP_ID_NOT_FOUND: {
    readonly code: 69;
    readonly retriable: false;
    readonly text: string;
  };
  readonly FETCH_SESSION_ID_NOT_FOUND: {
    readonly code: 70;
    readonly retriable: true;
    readonly text: string;
  };
  readonly INVALID_FETCH_SESSION_EPOCH: {
    readonly code: 71;
    readonly retriable: true;
    readonly text: string;
  };
  readonly LISTENER_NOT_FOUND: {
    readonly code: 72;
    readonly retriable: true;
    readonly text: string;
  };
  readonly TOPIC_DELETION_DISABLED: {
    readonly code: 73;
    readonly retriable: false;
    readonly text: string;
  };
  readonly FENCED_LEADER_EPOCH: {
    readonly code: 74;
    readonly retriable: true;
    readonly text: string;
  };
  readonly UNKNOWN_LEADER_EPOCH: {
    readonly code: 75;
    readonly retriable: true;
    readonly text: string;
  };
  readonly UNSUPPORTED_COMPRESSION_TYPE: {
    readonly code: 76;
    readonly retriable: false;
    readonly text: string;
  };
  readonly STALE_BROKER_EPOCH: {
    readonly code: 77;
    readonly retriable: false;
    readonly text: string;
  };
  readonly OFFSET_NOT_AVAILABLE: {
    readonly code: 78;
    readonly retriable: true;
    readonly text: string;
  };
  readonly MEMBER_ID_REQUIRED: {
    readonly code: 79;
    readonly retriable: false;
    readonly text: string;
  };
  readonly PREFERRED_LEADER_NOT_AVAILABLE: {
    readonly code: 80;
    readonly retriable: true;
    readonly text: string;
  };
  readonly GROUP_MAX_SIZE_REACHED: {
    readonly code: 81;
    readonly retriable: false;
    readonly text: string;
  };
  readonly FENCED_INSTANCE_ID: {
    readonly code: 82;
    readonly retriable: false;
    readonly text: string;
  };
  readonly ELIGIBLE_LEADERS_NOT_AVAILABLE: {
    readonly code: 83;
    readonly retriable: true;
    readonly text: string;
  };
  readonly ELECTION_NOT_NEEDED: {
    readonly code: 84;
    readonly retriable: true;
    readonly text: string;
  };
  readonly NO_REASSIGNMENT_IN_PROGRESS: {
    readonly code: 85;
    readonly retriable: false;
    readonly text: string;
  };
  readonly GROUP_SUBSCRIBED_TO_TOPIC: {
    readonly code: 86;
    readonly retriable: false;
    readonly text: string;
  };
  readonly INVALID_RECORD: {
    readonly code: 87;
    readonly retriable: false;
    readonly text: string;
  };
  readonly UNSTABLE_OFFSET_COMMIT: {
    readonly code: 88;
    readonly retriable: true;
    readonly text: string;
  };
  readonly THROTTLING_QUOTA_EXCEEDED: {
    readonly code: 89;
    readonly retriable: true;
    readonly text: string;
  };
  readonly PRODUCER_FENCED: {
    readonly code: 90;
    readonly retriable: false;
    readonly text: string;
  };
  readonly RESOURCE_NOT_FOUND: {
    readonly code: 91;
    readonly retriable: false;
    readonly text: string;
  };
  readonly DUPLICATE_RESOURCE: {
    readonly code: 92;
    readonly retriable: false;
    readonly text: string;
  };
  readonly UNACCEPTABLE_CREDENTIAL: {
    readonly code: 93;
    readonly retriable: false;
    readonly text: string;
  };
  readonly INCONSISTENT_VOTER_SET: {
    readonly code: 94;
    readonly retriable: false;
    readonly text: string;
  };
  readonly INVALID_UPDATE_VERSION: {
    readonly code: 95;
    readonly retriable: false;
    readonly text: string;
  };
  readonly FEATURE_UPDATE_FAILED: {
    readonly code: 96;
    readonly retriable: false;
    readonly text: string;
  };
  readonly PRINCIPAL_DESERIALIZATION_FAILURE: {
    readonly code: 97;
    readonly retriable: false;
    readonly text: string;
  };
  readonly SNAPSHOT_NOT_FOUND: {
    readonly code: 98;
    readonly retriable: false;
    readonly text: string;
  };
  readonly POSITION_OUT_OF_RANGE: {
    readonly code: 99;
    readonly retriable: false;
    readonly text: string;
  };
  readonly UNKNOWN_TOPIC_ID: {
    readonly code: 100;
    readonly retriable: true;
    readonly text: string;
  };
  readonly DUPLICATE_BROKER_REGISTRATION: {
    readonly code: 101;
    readonly retriable: false;
    readonly text: string;
  };
  readonly BROKER_ID_NOT_REGISTERED: {
    readonly code: 102;
    readonly retriable: false;
    readonly text: string;
  };
  readonly INCONSISTENT_TOPIC_ID: {
    readonly code: 103;
    readonly retriable: true;
    readonly text: string;
  };
  readonly INCONSISTENT_CLUSTER_ID: {
    readonly code: 104;
    readonly retriable: false;
    readonly text: string;
  };
  readonly TRANSACTIONAL_ID_NOT_FOUND: {
    readonly code: 105;
    readonly retriable: false;
    readonly text: string;
  };
  readonly FETCH_SESSION_TOPIC_ID_ERROR: {
    readonly code: 106;
    readonly retriable: true;
    readonly text: string;
  };
  readonly INELIGIBLE_REPLICA: {
    readonly code: 107;
    readonly retriable: false;
    readonly text: string;
  };
  readonly NEW_LEADER_ELECTED: {
    readonly code: 108;
    readonly retriable: false;
    readonly text: string;
  };
  readonly OFFSET_MOVED_TO_TIERED_STORAGE: {
    readonly code: 109;
    readonly retriable: false;
    readonly text: string;
  };
  readonly FENCED_MEMBER_EPOCH: {
    readonly code: 110;
    readonly retriable: false;
    readonly text: string;
  };
  readonly UNRELEASED_INSTANCE_ID: {
    readonly code: 111;
    readonly retriable: false;
    readonly text: string;
  };
  readonly UNSUPPORTED_ASSIGNOR: {
    readonly code: 112;
    readonly retriable: false;
    readonly text: string;
  };
  readonly STALE_MEMBER_EPOCH: {
    readonly code: 113;
    readonly retriable: false;
    readonly text: string;
  };
  readonly MISMATCHED_ENDPOINT_TYPE: {
    readonly code: 114;
    readonly retriable: false;
    readonly text: string;
  };
  readonly UNSUPPORTED_ENDPOINT_TYPE: {
    readonly code: 115;
    readonly retriable: false;
    readonly text: string;
  };
  readonly UNKNOWN_CONTROLLER_ID: {
    readonly code: 116;
    readonly retriable: false;
    readonly text: string;
  };
  readonly UNKNOWN_SUBSCRIPTION_ID: {
    readonly code: 117;
    readonly retriable: false;
    readonly text: string;
  };
  readonly TELEMETRY_TOO_LARGE: {
    readonly code: 118;
    readonly retriable: false;
    readonly text: string;
  };
  readonly INVALID_REGISTRATION: {
    readonly code: 119;
    readonly retriable: false;
    readonly text: string;
  };
  readonly TRANSACTION_ABORTABLE: {
    readonly code: 120;
    readonly retriable: false;
    readonly text: string;
  };
  readonly INVALID_RECORD_STATE: {
    readonly code: 121;
    readonly retriable: false;
    readonly text: string;
  };
  readonly SHARE_SESSION_NOT_FOUND: {
    readonly code: 122;
    readonly retriable: true;
    readonly text: string;
  };
  readonly INVALID_SHARE_SESSION_EPOCH: {
    readonly code: 123;
    readonly retriable: true;
    readonly text: string;
  };
  readonly FENCED_STATE_EPOCH: {
    readonly code: 124;
    readonly retriable: false;
    readonly text: string;
  };
  readonly INVALID_VOTER_KEY: {
    readonly code: 125;
    readonly retriable: false;
    readonly text: string;
  };
  readonly DUPLICATE_VOTER: {
    readonly code: 126;
    readonly retriable: false;
    readonly text: string;
  };
  readonly VOTER_NOT_FOUND: {
    readonly code: 127;
    readonly retriable: false;
    readonly text: string;
  };
  readonly INVALID_REGULAR_EXPRESSION: {
    readonly code: 128;
    readonly retriable: false;
    readonly text: string;
  };
  readonly REBOOTSTRAP_REQUIRED: {
    readonly code: 129;
    readonly retriable: false;
    readonly text: string;
  };
  readonly STREAMS_INVALID_TOPOLOGY: {
    readonly code: 130;
    readonly retriable: false;
    readonly text: string;
  };
  readonly STREAMS_INVALID_TOPOLOGY_EPOCH: {
    readonly code: 131;
    readonly retriable: false;
    readonly text: string;
  };
  readonly STREAMS_TOPOLOGY_FENCED: {
    readonly code: 132;
    readonly retriable: false;
    readonly text: string;
  };
  readonly SHARE_SESSION_LIMIT_REACHED: {
    readonly code: 133;
    readonly retriable: true;
    readonly text: string;
  };
};
type ErrorName = keyof typeof table;
type ErrorCode = number & {
  readonly __flavour?: 'ErrorCode';
};
/** Attribute bits 0–2 hold the number of the codec; 5 to 7 have no meaning. */
declare const compressions: readonly ['none', 'gzip', 'snappy', 'lz4', 'zstd'];
type Compression = (typeof compressions)[number];
/** Whether the producer set the timestamps, or the broker gave the whole batch the time when it appended it. */
type TimestampType = 'createTime' | 'logAppendTime';
interface BatchHeader {
  readonly baseOffset: number;
  /** The number of bytes after the length field, as on the wire. */
  readonly batchLength: number;
  /** The size of the whole batch, header included. */
  readonly sizeBytes: number;
  readonly partitionLeaderEpoch: number;
  readonly magic: number;
  /** The checksum is unsigned. */
  readonly crc: number;
  readonly attributes: number;
  readonly compression: Compression | 'unknown';
  readonly timestampType: TimestampType;
  readonly isTransactional: boolean;
  /** A control batch holds transaction markers and the like, and is never shown to consumers. */
  readonly isControl: boolean;
  /** Compaction sets this if `baseTimestampMs` is when tombstones and markers may go (KIP-534). */
  readonly hasDeleteHorizon: boolean;
  readonly lastOffsetDelta: number;
  readonly lastOffset: number;
  readonly baseTimestampMs: number;
  /** The largest timestamp of the records, or the append time if the broker set that. */
  readonly maxTimestampMs: number;
  /** The id is -1 if the producer is not idempotent. */
  readonly producerId: number;
  readonly producerEpoch: number;
  readonly baseSequence: number;
  /** The sequence wraps after 2^31 - 1. It is -1 if the batch has no base sequence. */
  readonly lastSequence: number;
  readonly recordCount: number;
}
interface RecordHeader {
  readonly key: string;
  readonly value: Uint8Array | null;
}
interface DecodedRecord {
  readonly offset: number;
  readonly timestampMs: number;
  /** Key, value and header values are views on the batch, or on what it unpacked to. */
  readonly key: Uint8Array | null;
  readonly value: Uint8Array | null;
  readonly headers: readonly RecordHeader[];
}
/** What a log stores of a marker. */
interface StoredMarker {
  readonly producerId: number;
  readonly producerEpoch: number;
  /** The leader epoch of the coordinator's partition of `__transaction_state`. */
  readonly coordinatorEpoch: number;
  readonly isCommit: boolean;
}
/** A marker on its way from the coordinator to a partition. */
interface TransactionMarker extends StoredMarker {
  /** From version 2 on, the marker's epoch is higher than that of the transaction that it ends (KIP-1228). */
  readonly transactionVersion: number;
}
/** A partition's answer to a marker. */
interface MarkerResult {
  /** The code is NONE only when the marker is below the high watermark. */
  readonly errorCode: number;
  /** What the partition has of the producer. It comes with INVALID_PRODUCER_EPOCH and TRANSACTION_COORDINATOR_FENCED. */
  readonly producer?: {
    readonly producerEpoch: number;
    /** The epoch is −1 if the partition has no marker of this producer. */
    readonly coordinatorEpoch: number;
    readonly hasOpenTransaction: boolean;
  };
}
/**
 * Permits one producer to open a transaction in one partition (KIP-890). The guard notes where the log stood when the
 * coordinator was asked, so that the log can refuse the batch if the transaction's marker has overtaken it.
 */
interface TransactionGuard {
  readonly leaderEpoch: number;
  readonly logEndOffset: number;
  /** A producer that the log does not know may not begin above this sequence, or an earlier batch would be lost. */
  readonly firstSequenceMax: number;
}
export { IncomingResponseOf as _, DecodedRecord as a, Struct as b, Compression as c, ErrorName as d, ApiName as f, Encodable as g, Decoded as h, TransactionMarker as i, TimestampType as l, Api as m, StoredMarker as n, RecordHeader as o, apis as p, TransactionGuard as r, BatchHeader as s, MarkerResult as t, ErrorCode as u, RequestOf as v, ResponseOf as y };