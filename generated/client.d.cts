export type * from "./client.js" with { "resolution-mode": "import" }
export declare const ClientError: typeof import("./client.js", { with: { "resolution-mode": "import" } }).ClientError
export type ClientError = import("./client.js", { with: { "resolution-mode": "import" } }).ClientError
export declare const ClusterClient: typeof import("./client.js", { with: { "resolution-mode": "import" } }).ClusterClient
export type ClusterClient = import("./client.js", { with: { "resolution-mode": "import" } }).ClusterClient
export declare const ConnectionError: typeof import("./client.js", { with: { "resolution-mode": "import" } }).ConnectionError
export type ConnectionError = import("./client.js", { with: { "resolution-mode": "import" } }).ConnectionError
export declare const GroupMember: typeof import("./client.js", { with: { "resolution-mode": "import" } }).GroupMember
export type GroupMember = import("./client.js", { with: { "resolution-mode": "import" } }).GroupMember
export declare const KafkaConnection: typeof import("./client.js", { with: { "resolution-mode": "import" } }).KafkaConnection
export type KafkaConnection = import("./client.js", { with: { "resolution-mode": "import" } }).KafkaConnection
export declare const PartitionReader: typeof import("./client.js", { with: { "resolution-mode": "import" } }).PartitionReader
export type PartitionReader = import("./client.js", { with: { "resolution-mode": "import" } }).PartitionReader
export declare const Producer: typeof import("./client.js", { with: { "resolution-mode": "import" } }).Producer
export type Producer = import("./client.js", { with: { "resolution-mode": "import" } }).Producer
export declare const RetriableError: typeof import("./client.js", { with: { "resolution-mode": "import" } }).RetriableError
export type RetriableError = import("./client.js", { with: { "resolution-mode": "import" } }).RetriableError
export declare const TransactionalProducer: typeof import("./client.js", { with: { "resolution-mode": "import" } }).TransactionalProducer
export type TransactionalProducer = import("./client.js", { with: { "resolution-mode": "import" } }).TransactionalProducer
export declare const byLeader: typeof import("./client.js", { with: { "resolution-mode": "import" } }).byLeader
export declare const commitOffsets: typeof import("./client.js", { with: { "resolution-mode": "import" } }).commitOffsets
export declare const earliest: typeof import("./client.js", { with: { "resolution-mode": "import" } }).earliest
export declare const fetchCommitted: typeof import("./client.js", { with: { "resolution-mode": "import" } }).fetchCommitted
export declare const fetchCommittedOffsets: typeof import("./client.js", { with: { "resolution-mode": "import" } }).fetchCommittedOffsets
export declare const latest: typeof import("./client.js", { with: { "resolution-mode": "import" } }).latest
export declare const listOffsets: typeof import("./client.js", { with: { "resolution-mode": "import" } }).listOffsets
export declare const murmur2: typeof import("./client.js", { with: { "resolution-mode": "import" } }).murmur2
export declare const outcomeText: typeof import("./client.js", { with: { "resolution-mode": "import" } }).outcomeText
export declare const parseBootstrap: typeof import("./client.js", { with: { "resolution-mode": "import" } }).parseBootstrap
export declare const partitionForKey: typeof import("./client.js", { with: { "resolution-mode": "import" } }).partitionForKey
export declare const partitionName: typeof import("./client.js", { with: { "resolution-mode": "import" } }).partitionName
export declare const softwareOf: typeof import("./client.js", { with: { "resolution-mode": "import" } }).softwareOf
export declare const withClient: typeof import("./client.js", { with: { "resolution-mode": "import" } }).withClient
