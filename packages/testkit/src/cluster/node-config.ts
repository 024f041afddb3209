/** Builds the broker configuration of each node of an in-process test cluster. */
import { join } from 'node:path'
import { type LogEvent, type NodeId, usesTls } from '@trimaran/common'
import { loadConfig, type ServerConfig } from '@trimaran/config/server-config'
import { memoryLogDirectory } from '@trimaran/server/node-storage'
import { stringifyConfigs, type StartClusterOptions } from './options.ts'
import type { ClusterSecurity } from './security.ts'
import { tieredStorageSettings } from '../tiering.lazy.ts'

export const loopbackHost = '127.0.0.1'

export interface NodePorts {
  readonly client: number
  readonly node: number
  /** 0 without a schema registry. */
  readonly registry: number
}

/** Returns a node's data directory in an on-disk cluster. */
export const dataDirectoryOf = (directory: string, nodeId: NodeId): string =>
  join(directory, `node-${nodeId}`)

export function nodeConfig(
  nodeId: NodeId,
  options: StartClusterOptions & {
    readonly nodes: number
    readonly secured: ClusterSecurity | null
  },
  logEvent: LogEvent,
  /** Addresses of other nodes, `host:port,…`, for a node that joins a running cluster. */
  bootstrapServers: string | null = null,
): ServerConfig {
  const { directory, config, ports, inMemory = true, logDirs = 1, secured } = options
  const userConfigs = stringifyConfigs(config)
  const superUsers = [
    secured?.settings['super.users'] ?? [],
    userConfigs['super.users'] ?? [],
  ].flat()
  const first = inMemory ? memoryLogDirectory : dataDirectoryOf(directory ?? '', nodeId)
  const others = Array.from({ length: logDirs - 1 }, (_, index) => `${first}-${index + 2}`)
  const protocol = secured?.protocol ?? 'PLAINTEXT'
  const loaded = loadConfig({
    overrides: {
      'group.initial.rebalance.delay.ms': '0',
      ...(inMemory && { 'log.scrub.enable': 'false' }),
      'group.streams.initial.rebalance.delay.ms': '0',
      // Members of consumer, share and streams groups receive changes with their next heartbeat,
      // which defaults to every 5 s in Kafka.
      'group.consumer.heartbeat.interval.ms': '200',
      'group.consumer.assignment.interval.ms': '100',
      'group.share.heartbeat.interval.ms': '200',
      'group.share.assignment.interval.ms': '100',
      'group.streams.heartbeat.interval.ms': '200',
      'group.streams.assignment.interval.ms': '100',
      // Kafka's default of 50 partitions is for clusters with thousands of groups. It would delay
      // the first consumer, which waits until all partitions are created.
      'offsets.topic.num.partitions': '3',
      'transaction.state.log.num.partitions': '3',
      'share.coordinator.state.topic.num.partitions': '3',
      // Disable fast failure detection. Nodes here become unresponsive only through injected
      // faults, and tests expect Kafka's session timeouts to apply.
      'silence.detection.enable': 'false',
      // Only a stopped node breaks its connections here, so its failover need not wait.
      'disconnect.detection.enable': 'true',
      ...(options.registry === true && {
        'schema.registry.listener': `${usesTls(protocol) ? 'https' : 'http'}://${loopbackHost}:0`,
      }),
      ...(options.tieredStorage && tieredStorageSettings(options)),
      ...secured?.settings,
      ...userConfigs,
      // The cluster's own client stays a super user.
      ...(superUsers.length > 1 && { 'super.users': superUsers.join(';') }),
      ...(options.console === true && {
        'http.listener': `${loopbackHost}:0`,
        'console.enable': 'true',
      }),
      'node.id': String(nodeId),
      'process.roles': 'broker,controller',
      listeners: `${protocol}://${loopbackHost}:${ports?.[nodeId - 1] ?? 0},CONTROLLER://${loopbackHost}:0`,
      'controller.listener.names': 'CONTROLLER',
      ...(bootstrapServers !== null && { 'controller.quorum.bootstrap.servers': bootstrapServers }),
      'log.dirs': [first, ...others].join(),
    },
  })
  for (const { level, message, fields } of loaded.notices) logEvent(level, message, fields)
  const host = options.host === '0.0.0.0' ? options.host : loopbackHost
  const listeners = loaded.listeners.map(listener => ({ ...listener, host }))
  // The voters are not in the settings, since their ports are known only when all nodes listen. So
  // set `peers`, which says whether the node has other nodes to connect to, explicitly.
  return {
    ...loaded,
    listeners,
    links: { ...loaded.links, peers: options.nodes > 1 ? 'some' : 'unknown' },
  }
}

/** Returns the configuration for a restart, with the ports that the node got at its first start. */
export const withPorts = (config: ServerConfig, ports: NodePorts): ServerConfig => ({
  ...config,
  listeners: config.listeners.map(listener => ({ ...listener, port: ports.client })),
  // A configured port may be that of a proxy.
  advertised: config.advertised.map(listener => ({
    ...listener,
    port: listener.port || ports.client,
  })),
  nodeListener: { ...config.nodeListener, port: ports.node },
  nodeAdvertised: { ...config.nodeAdvertised, port: config.nodeAdvertised.port || ports.node },
  registryListener: config.registryListener && { ...config.registryListener, port: ports.registry },
})
