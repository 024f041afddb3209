import type { LogLevel, NodeId } from '@trimaran/common'
import type { Mechanism } from '@trimaran/local-cluster/secure/credentials'
import type { UserOptions } from '@trimaran/local-cluster/secure/users'

/** Kafka's keys with their values, which may be strings, numbers or booleans. */
export type ConfigValues = Readonly<Record<string, string | number | boolean>>

/** Returns the values as Kafka writes them. A key without a value is left out. */
export const asText = (configs?: ConfigValues): Record<string, string> =>
  Object.fromEntries(
    Object.entries(configs ?? {})
      .filter(([, value]) => value !== undefined && value !== null)
      .map(([key, value]) => [key, String(value)]),
  )

/** The options of `startCluster`, each with a default. */
export interface StartClusterOptions {
  /** Number of nodes, each broker and controller; 3 by default. */
  readonly nodes?: number
  /** With true, the default, nothing is written to a disk, and everything is gone after `stop`. */
  readonly inMemory?: boolean
  /** Where the data are with `inMemory: false`. Each node has a directory of its own in it. */
  readonly directory?: string
  /** Ports for clients, one per node; by default any free ones. */
  readonly ports?: readonly number[]
  /** Kafka's broker keys, for every node. */
  readonly config?: ConfigValues
  readonly logLevel?: LogLevel | 'silent'
  /** Makes clients log in, and checks their rights. `true` takes the defaults of all `SecurityOptions`. */
  readonly security?: boolean | SecurityOptions
  /** Makes each node serve the console on a free port of loopback; see `consoleUrl`. */
  readonly console?: boolean
}

/** How clients log in to a cluster for tests, and as whom. Its certificates are made at its start. */
export interface SecurityOptions {
  /** The default is SASL_SSL. With SSL, each user has a certificate. */
  readonly protocol?: 'SASL_SSL' | 'SASL_PLAINTEXT' | 'SSL'
  /** The default is SCRAM-SHA-512. */
  readonly mechanism?: Mechanism
  /**
   * The users by name, beside the super user `admin`. By default they are `alice`, who may use every topic, and `bob`,
   * who may only read.
   */
  readonly users?: Readonly<Record<string, UserOptions>>
}

/** The options of `createTopic`. */
export interface NewTopicOptions {
  readonly name: string
  /** The default is the cluster's `num.partitions`, which is 1 if it is not configured. */
  readonly partitions?: number
  /** The default is 3, or the number of nodes if that is less. */
  readonly replicationFactor?: number
  /** Kafka's topic keys, such as `retention.ms`. */
  readonly configs?: ConfigValues
}

/** One direction to cut: what `from` sends does not arrive at `to`. */
export interface OneWayCut {
  readonly from: readonly NodeId[]
  readonly to: readonly NodeId[]
}
