import { hostname } from 'node:os'
import { type HostPort, isWildcardHost, type NodeId } from '@trimaran/common'
import { type BootstrapDoubt, missingQuorum, unprovenAddress } from './bootstrap-doubt.ts'
import {
  formatArgumentsPath,
  hasJoinedQuorum,
  mustJoinQuorum,
  readFormatArguments,
} from '../directories/format-arguments.ts'
import { kindOfKey, resembles } from '../keys/known-keys.ts'
import {
  splitList,
  optionalAddress,
  parseHostPort,
  parseListeners,
  parseVoters,
} from '../network/listeners.ts'
import type { VoterAddress } from '../network/listeners.ts'
import type { ConfigNotice } from '../notices.ts'
import { parseOrdinal } from '../sources/ordinal.ts'
import { parseEnsemble } from './zookeeper-ensemble.ts'

export interface QuorumConfig {
  /** The initial voters of a new quorum, or null if none are configured. */
  readonly voters: readonly VoterAddress[] | null
  /**
   * Addresses of an existing quorum. If there are any, this node joins as an observer and does not
   * become a voter automatically.
   */
  readonly joinAddresses: readonly HostPort[]
  /** Set if the node is the only voter, but may not be the first node of its cluster. */
  readonly bootstrapDoubt?: BootstrapDoubt | undefined
}

const votersKey = 'controller.quorum.voters'
const serversKey = 'controller.quorum.bootstrap.servers'
const formatSource = 'kafka-storage format --initial-controllers'
export const defaultInterNodePort = 9093

/**
 * `controller.quorum.voters` lists the voters of a new quorum. Without it,
 * `controller.quorum.bootstrap.servers` locates an existing one. A controller that is its own only
 * bootstrap server bootstraps a new quorum, as after `kafka-storage format --standalone`, unless it
 * was formatted with `--no-initial-controllers`. All other nodes join. If it is uncertain that the
 * bootstrap server is this node, the result has a `bootstrapDoubt`.
 */
export function resolveQuorum(
  properties: ReadonlyMap<string, string>,
  nodeId: NodeId,
  notices: ConfigNotice[],
  formatArguments = '',
): QuorumConfig {
  const initial = initialControllers(
    formatArguments,
    'KAFKA_INITIAL_CONTROLLERS or STORAGE_FORMAT_ARGS',
  )
  if (initial !== null) return { voters: initial, joinAddresses: [] }
  const text = properties.get(votersKey)
  if (text !== undefined && text !== '') return staticQuorum(properties, nodeId, parseVoters(text))
  const servers = splitList(properties.get(serversKey) ?? '').map(item =>
    parseHostPort(serversKey, item),
  )
  const [first] = servers
  const mustJoin = mustJoinQuorum(properties, formatArguments)
  if (first === undefined)
    return {
      voters: null,
      joinAddresses: [],
      bootstrapDoubt: doubtWithoutQuorum(properties, nodeId, mustJoin),
    }
  const roles = properties.get('process.roles') ?? ''
  const isController = roles === '' || roles.includes('controller')
  // The --initial-controllers stored by `kafka-storage format` apply only until the node has joined
  // a quorum, because the voters may have changed since.
  const formatted =
    isController && !hasJoinedQuorum(properties)
      ? initialControllers(readFormatArguments(properties), formatSource)
      : null
  if (formatted?.some(voter => voter.nodeId === nodeId))
    return { voters: formatted, joinAddresses: [] }
  const isStandalone =
    isController && formatted === null && servers.length === 1 && isSelfAddress(first, properties)
  if (!isStandalone) return { voters: null, joinAddresses: servers }
  const isAssumed = readSelfAddress(properties).host === null && !isThisHost(first.host)
  if (mustJoin) {
    if (!isAssumed && !hasJoinedQuorum(properties)) notices.push(joinsItselfNotice(properties))
    return { voters: null, joinAddresses: servers }
  }
  const voters = [{ nodeId, ...first }]
  if (!isAssumed || hasStandalone(`${formatArguments} ${readFormatArguments(properties)}`))
    return { voters, joinAddresses: [] }
  const toJoin = `add ${controllerListenerNames(properties)[0]}://THIS_HOST:${first.port} to advertised.listeners`
  return { voters, joinAddresses: [], bootstrapDoubt: unprovenAddress(nodeId, first, toJoin) }
}

/** With --standalone, the user has declared that this node bootstraps a quorum. */
const hasStandalone = (formatArguments: string): boolean =>
  /(?:^|\s)(?:--standalone|-s)(?:\s|$)/.test(formatArguments)

/** Every node without a configured ID has the same default, and would match the only voter. */
function staticQuorum(
  properties: ReadonlyMap<string, string>,
  nodeId: NodeId,
  voters: readonly VoterAddress[],
): QuorumConfig {
  const [first, ...others] = voters
  const hasId = ['node.id', 'broker.id', 'node.ordinal'].some(
    key => !['', '-1'].includes(properties.get(key) ?? ''),
  )
  if (hasId || first?.nodeId !== nodeId || others.length > 0 || isThisHost(first.host))
    return { voters, joinAddresses: [] }
  const bootstrapDoubt = unprovenAddress(nodeId, first, 'give this node its own node.id')
  return { voters, joinAddresses: [], bootstrapDoubt }
}

/** A node without a quorum is a single-node cluster, unless something else refers to peers. */
function doubtWithoutQuorum(
  properties: ReadonlyMap<string, string>,
  nodeId: NodeId,
  mustJoin: boolean,
): BootstrapDoubt | undefined {
  const zookeeper = properties.get('zookeeper.connect') ?? ''
  const doubt = (evidence: string): BootstrapDoubt =>
    missingQuorum(nodeId, readSelfAddress(properties).port, evidence)
  if (zookeeper !== '')
    return parseEnsemble(zookeeper) === null
      ? doubt(`zookeeper.connect is set to '${zookeeper}', which is not host:port,…/path`)
      : undefined
  for (const [key, value] of properties) {
    if (value === '' || kindOfKey(key) === 'known') continue
    const intended = [votersKey, serversKey, 'zookeeper.connect'].find(each => resembles(key, each))
    if (intended !== undefined) return doubt(`${key} looks like a misspelling of ${intended}`)
  }
  if (mustJoin) return doubt('This node has --no-initial-controllers')
  const formatted = initialControllers(readFormatArguments(properties), formatSource)
  if (formatted?.some(voter => voter.nodeId !== nodeId))
    return doubt('This node was formatted with other nodes in --initial-controllers')
  const ordinal = parseOrdinal(properties.get('node.ordinal') ?? '') ?? 0
  return ordinal > 0
    ? doubt(`node.ordinal says that this is pod ${ordinal}, not the first`)
    : undefined
}

const joinsItselfNotice = (properties: ReadonlyMap<string, string>): ConfigNotice => ({
  level: 'warn',
  message: 'this node is its own only bootstrap server, but has --no-initial-controllers',
  fields: {
    hint: `it waits for a quorum. Add another controller to ${serversKey}. To bootstrap a new quorum instead, delete ${formatArgumentsPath(properties)}`,
  },
})

/**
 * Returns the voters from `--initial-controllers 1@host1:9093:DIRECTORY,…` of
 * `kafka-storage format`, which the apache/kafka image receives in STORAGE_FORMAT_ARGS; null if the
 * option is missing. The directory ids are dropped, because each voter reports its own.
 */
function initialControllers(
  formatArguments: string,
  source: string,
): readonly VoterAddress[] | null {
  const [, list] = /(?:--initial-controllers|-I)[ =]["']?([^\s"']+)/.exec(formatArguments) ?? []
  if (list === undefined) return null
  const withoutDirectories = list
    .split(',')
    .map(item => item.replace(/:[A-Za-z0-9_-]{22}$/, ''))
    .join(',')
  return parseVoters(withoutDirectories, source)
}

/**
 * Returns true if a bootstrap server is this node itself: it has this node's inter-node port, and
 * the configuration does not give this node a different host name.
 */
function isSelfAddress(server: HostPort, properties: ReadonlyMap<string, string>): boolean {
  const selfAddress = readSelfAddress(properties)
  if (server.port !== selfAddress.port) return false
  return (
    selfAddress.host === null ||
    selfAddress.host === server.host ||
    isThisHost(selfAddress.host, server.host)
  )
}

const isThisHost = (...hosts: readonly string[]): boolean =>
  hosts.every(host => ['localhost', '127.0.0.1', '::1', hostname()].includes(host))

function readSelfAddress(properties: ReadonlyMap<string, string>): {
  readonly host: string | null
  readonly port: number
} {
  const configured = optionalAddress(properties, 'node.advertised.listener')
  if (configured !== null) return configured
  const advertised = controllerListener(properties, 'advertised.listeners')
  const listener =
    optionalAddress(properties, 'node.listener') ?? controllerListener(properties, 'listeners')
  const host = advertised?.host ?? listener?.host ?? ''
  return {
    host: isWildcardHost(host) ? null : host,
    port: advertised?.port ?? listener?.port ?? defaultInterNodePort,
  }
}

/** Returns the controller listener among those in `key`; null if there is none. */
export function controllerListener(
  properties: ReadonlyMap<string, string>,
  key: 'listeners' | 'advertised.listeners',
): HostPort | null {
  const text = properties.get(key) ?? ''
  if (text === '') return null
  const names = controllerListenerNames(properties)
  const found = parseListeners(key, text).find(({ name }) => names.includes(name))
  return found === undefined ? null : { host: found.host, port: found.port }
}

export const controllerListenerNames = (
  properties: ReadonlyMap<string, string>,
): readonly string[] =>
  (properties.get('controller.listener.names') ?? 'CONTROLLER')
    .split(',')
    .map(name => name.trim().toUpperCase())
