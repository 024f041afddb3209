import type {
  BrokerEpoch,
  BrokerId,
  LeaderEpoch,
  PartitionEpoch,
  TopicId,
  Uuid,
} from '@trimaran/common'
import type { LogDirState } from '../log-dir-state.ts'
import type { TopicMirror } from '../mirroring/mirror.ts'
import type { SecurityRecord } from '../security/security-records.ts'
import type { AuditHeader } from './audit-header.ts'
import type { TierRecord } from '../tier-types.ts'

/**
 * The records from which all cluster metadata is derived. Each entry in the metadata log is a batch
 * of records, applied atomically.
 */
export type MetadataRecord =
  | RegisterBrokerRecord
  | {
      readonly kind: 'unregisterBroker'
      readonly brokerId: BrokerId
      readonly brokerEpoch: BrokerEpoch
    }
  | BrokerChangeRecord
  | {
      readonly kind: 'topic'
      readonly topicId: TopicId
      readonly name: string
      readonly isNeverCompacted?: true
      readonly hasDefaultFactor?: true
    }
  | { readonly kind: 'removeTopic'; readonly topicId: TopicId }
  | PartitionRecord
  | PartitionChangeRecord
  | ConfigRecord
  | { readonly kind: 'producerIds'; readonly brokerId: BrokerId; readonly nextProducerId: number }
  | ReplicaDeletionRecord
  | SecurityRecord
  | TierRecord
  | { readonly kind: 'mirror'; readonly topicId: TopicId; readonly mirror: TopicMirror }
  /** All nodes support this format, so records that need it may follow. */
  | { readonly kind: 'formatVersion'; readonly version: number }
  /** An operator has set the level of a feature that can be turned off. */
  | { readonly kind: 'featureLevel'; readonly name: string; readonly level: number }
  /** Changes no metadata. `stamp` is the entry's audit header, if there is one. */
  | { readonly kind: 'noOp'; readonly stamp?: AuditHeader }

export interface Endpoint {
  readonly listener: string
  readonly host: string
  readonly port: number
  readonly securityProtocol: 'PLAINTEXT' | 'SSL' | 'SASL_PLAINTEXT' | 'SASL_SSL'
}

/** The cluster-wide settings that a node sets explicitly. See configs/shared-settings.ts. */
export type SharedSettings = readonly { readonly key: string; readonly value: string }[]

export interface RegisterBrokerRecord {
  readonly kind: 'registerBroker'
  readonly brokerId: BrokerId
  /** The offset of the entry that holds this record. */
  readonly brokerEpoch: BrokerEpoch
  /** Unique to each run of the broker process. */
  readonly incarnationId: Uuid
  readonly endpoints: readonly Endpoint[]
  /** The address for node-to-node traffic (gRPC). */
  readonly nodeHost: string
  readonly nodePort: number
  readonly rack: string | null
  readonly logDirs: readonly Uuid[]
  readonly logDirState?: LogDirState
  readonly schemasTopic?: string
  readonly hasUncompactedDefault?: true
  readonly settings?: SharedSettings
}

/** A field that is null does not change. A registered broker starts fenced. */
export interface BrokerChangeRecord {
  readonly kind: 'brokerChange'
  readonly brokerId: BrokerId
  readonly brokerEpoch: BrokerEpoch
  readonly fenced: boolean | null
  readonly inControlledShutdown: boolean | null
  readonly settings?: SharedSettings
  readonly logDirState?: LogDirState
}

export interface PartitionRecord {
  readonly kind: 'partition'
  readonly topicId: TopicId
  readonly partition: number
  readonly replicas: readonly BrokerId[]
  readonly isr: readonly BrokerId[]
  readonly addingReplicas: readonly BrokerId[]
  readonly removingReplicas: readonly BrokerId[]
  /** −1 if there is no leader. */
  readonly leader: BrokerId
  readonly leaderEpoch: LeaderEpoch
  readonly partitionEpoch: PartitionEpoch
  /** True after an unclean election, until the leader has recovered. */
  readonly recovering: boolean
  /** Eligible leader replicas (KIP-966). The list is absent if there are none. */
  readonly elr?: readonly BrokerId[]
  /** The last known ELR, as in `PartitionImage`. The list is absent if there are none. */
  readonly lastKnownElr?: readonly BrokerId[]
  readonly incompleteReplicas?: readonly BrokerId[]
  readonly hasChosenFactor?: true
}

/**
 * Absent fields are unchanged. Every record increments `partitionEpoch`, and one with a leader also
 * increments `leaderEpoch`.
 */
export interface PartitionChangeRecord {
  readonly kind: 'partitionChange'
  readonly topicId: TopicId
  readonly partition: number
  readonly leader?: BrokerId
  readonly isr?: readonly BrokerId[]
  readonly replicas?: readonly BrokerId[]
  readonly addingReplicas?: readonly BrokerId[]
  readonly removingReplicas?: readonly BrokerId[]
  readonly recovering?: boolean
  readonly elr?: readonly BrokerId[]
  readonly lastKnownElr?: readonly BrokerId[]
  readonly incompleteReplicas?: readonly BrokerId[]
  readonly hasChosenFactor?: true
}

export type ConfigResourceType = 'topic' | 'broker' | 'group'

export interface ConfigRecord {
  readonly kind: 'config'
  readonly resourceType: ConfigResourceType
  /** Topic name, broker id or group id; empty for the default of all brokers. */
  readonly resourceName: string
  readonly key: string
  /** Null removes the override. */
  readonly value: string | null
}

/**
 * The persisted deletion state of a removed topic's replicas (docs/internals/decisions.md, decision
 * 5). There is one record per topic and broker. The state `nonExistent` completes the deletion.
 */
export interface ReplicaDeletionRecord {
  readonly kind: 'replicaDeletion'
  readonly topicId: TopicId
  readonly topicName: string
  readonly brokerId: BrokerId
  readonly partitions: readonly number[]
  readonly state: 'started' | 'ineligible' | 'successful' | 'nonExistent'
}
