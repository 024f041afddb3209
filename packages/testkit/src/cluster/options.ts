import type { LogLevel, NodeId } from '@trimaran/common'
import type { Mechanism } from '@trimaran/local-cluster/secure/credentials'
import type { UserOptions } from '@trimaran/local-cluster/secure/users'

/** Kafka config keys with string, number or boolean values. */
export type ConfigValues = Readonly<Record<string, string | number | boolean>>

/** Converts the values to strings, omitting null and undefined ones. */
export const stringifyConfigs = (configs?: Partial<ConfigValues>): Record<string, string> =>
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
  /** The number of log directories per node, up to 32. Defaults to 1. See `cluster.logDirs`. */
  readonly logDirs?: number
  /** The address on which the client ports listen. Nodes still advertise the default, loopback. */
  readonly host?: '127.0.0.1' | '0.0.0.0'
  /** The client ports, one per node. Defaults to free ports. */
  readonly ports?: readonly number[]
  /** Broker configs for every node. */
  readonly config?: ConfigValues
  /**
   * With `kafka`, a killed node is detected only after Kafka's timeouts, and `connect` keeps the
   * clients' own retries and timeouts. Defaults to `fast`.
   */
  readonly timing?: 'fast' | 'kafka'
  readonly logLevel?: LogLevel | 'silent'
  /** Enables authentication and ACL authorization. `true` uses the default `SecurityOptions`. */
  readonly security?: boolean | SecurityOptions
  /** Serves the console on a free loopback port of each node. See `consoleUrl`. */
  readonly console?: boolean
  /** Serves the schema registry on a free loopback port of each node. See `registryUrl`. */
  readonly registry?: boolean
  /**
   * Enables tiered storage, for topics with `remote.storage.enable`. With `true`, the objects are
   * in memory, or under `directory` with `inMemory: false`. With `{ directory }`, they are files in
   * that directory, from which another cluster can be restored.
   */
  readonly tieredStorage?: boolean | { readonly directory: string }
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

/**
 * Disk failures in a cluster with several `logDirs`. They apply to the directories after the first,
 * because a node cannot run without that one. If the node is connected to the controller, a change
 * resolves when it has propagated.
 */
export interface LogDirControls {
  /** Returns the absolute paths of a node's log directories, as DescribeLogDirs reports them. */
  paths(nodeId: NodeId): string[]
  /** Fails all I/O in a directory, which takes its replicas offline, also after a restart. */
  fail(nodeId: NodeId, path: string): Promise<void>
  /** Ends the failure of a directory, keeps its data, and restarts the node. */
  repair(nodeId: NodeId, path: string): Promise<void>
  /** Replaces a directory with an empty one, and restarts the node. */
  replace(nodeId: NodeId, path: string): Promise<void>
}
