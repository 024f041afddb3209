import type { LogLevel, NodeId } from '@trimaran/common'
import type { Mechanism } from '@trimaran/local-cluster/secure/credentials'
import type { UserOptions } from '@trimaran/local-cluster/secure/users'

/** Kafka config keys with string, number or boolean values. */
export type ConfigValues = Readonly<Record<string, string | number | boolean>>

/** Converts the values to strings, omitting null and undefined ones. */
export const asText = (configs?: ConfigValues): Record<string, string> =>
  Object.fromEntries(
    Object.entries(configs ?? {})
      .filter(([, value]) => value !== undefined && value !== null)
      .map(([key, value]) => [key, String(value)]),
  )

/** The options of `startCluster`. All are optional. */
export interface StartClusterOptions {
  /** The number of nodes, each of which is both broker and controller. Defaults to 3. */
  readonly nodes?: number
  /** If true (the default), nothing is written to disk and all data is discarded on `stop`. */
  readonly inMemory?: boolean
  /** The data directory, required with `inMemory: false`. Each node gets a subdirectory. */
  readonly directory?: string
  /** The client ports, one per node. Defaults to free ports. */
  readonly ports?: readonly number[]
  /** Broker configs for every node. */
  readonly config?: ConfigValues
  readonly logLevel?: LogLevel | 'silent'
  /** Enables authentication and ACL authorization. `true` uses the default `SecurityOptions`. */
  readonly security?: boolean | SecurityOptions
  /** Serves the console on a free loopback port of each node. See `consoleUrl`. */
  readonly console?: boolean
}

/** The authentication method and users of a test cluster. Certificates are generated at startup. */
export interface SecurityOptions {
  /** Defaults to SASL_SSL. With SSL, each user authenticates with a client certificate (mTLS). */
  readonly protocol?: 'SASL_SSL' | 'SASL_PLAINTEXT' | 'SSL'
  /** The default is SCRAM-SHA-512. */
  readonly mechanism?: Mechanism
  /**
   * The users by name, in addition to the super user `admin`. The defaults are `alice`, with full
   * access to every topic, and `bob`, with read-only access.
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
  /** Topic configs, such as `retention.ms`. */
  readonly configs?: ConfigValues
}

/** A one-way network partition: traffic from `from` to `to` is dropped. */
export interface OneWayCut {
  readonly from: readonly NodeId[]
  readonly to: readonly NodeId[]
}
