import { hostname } from 'node:os'
import { type HostPort, isWildcardHost, type NodeId } from '@trimaran/common'
import {
  formatArgumentsPath,
  hasJoinedQuorum,
  mustJoinQuorum,
  readFormatArguments,
} from './format-arguments.ts'
import {
  splitList,
  optionalAddress,
  parseHostPort,
  parseListeners,
  parseVoters,
} from './listeners.ts'
import type { VoterAddress } from './listeners.ts'
import type { ConfigNotice } from './notices.ts'

export interface QuorumConfig {
  /** The initial voters of a new quorum, or null if none are configured. */
  readonly voters: readonly VoterAddress[] | null
  /**
   * Addresses of an existing quorum. If there are any, this node joins as an observer and does not
   * become a voter automatically.
   */
  readonly joinAddresses: readonly HostPort[]
}

const votersKey = 'controller.quorum.voters'
const serversKey = 'controller.quorum.bootstrap.servers'
export const defaultInterNodePort = 9093

/**
 * `controller.quorum.voters` lists the voters of a new quorum. Without it,
 * `controller.quorum.bootstrap.servers` locates an existing one. A controller that is its own only
 * bootstrap server bootstraps a new quorum, as after `kafka-storage format --standalone`, unless it
 * was formatted with `--no-initial-controllers`. All other nodes join.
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
  if (text !== undefined && text !== '') return { voters: parseVoters(text), joinAddresses: [] }
  const servers = splitList(properties.get(serversKey) ?? '').map(item =>
    parseHostPort(serversKey, item),
  )
  const [first] = servers
  const mustJoin = mustJoinQuorum(properties, formatArguments)
  if (first === undefined) {
    if (mustJoin && !hasJoinedQuorum(properties)) notices.push(nothingToJoinNotice)
    return { voters: null, joinAddresses: [] }
  }
  const roles = properties.get('process.roles') ?? ''
  const isController = roles === '' || roles.includes('controller')
  // The --initial-controllers stored by `kafka-storage format` apply only until the node has joined
  // a quorum, because the voters may have changed since.
  const formatted =
    isController && !hasJoinedQuorum(properties)
      ? initialControllers(
          readFormatArguments(properties),
          'kafka-storage format --initial-controllers',
        )
      : null
  if (formatted?.some(voter => voter.nodeId === nodeId))
    return { voters: formatted, joinAddresses: [] }
  const isStandalone = isController && servers.length === 1 && isSelfAddress(first, properties)
  if (!isStandalone) return { voters: null, joinAddresses: servers }
  const isAssumed = readSelfAddress(properties).host === null && !isThisHost(first.host)
  if (mustJoin) {
    if (!isAssumed && !hasJoinedQuorum(properties)) notices.push(joinsItselfNotice(properties))
    return { voters: null, joinAddresses: servers }
  }
  if (isAssumed && !hasJoinedQuorum(properties)) {
    notices.push({
      level: 'warn',
      message: 'assuming that the only bootstrap server is this node, which forms its own quorum',
      fields: {
        host: first.host,
        hint: "add this node's controller address to advertised.listeners. If it should have joined another node's quorum, also stop it and move its data directories away",
      },
    })
  }
  return { voters: [{ nodeId, ...first }], joinAddresses: [] }
}

const nothingToJoinNotice: ConfigNotice = {
  level: 'warn',
  message: '--no-initial-controllers has no effect, because no quorum is configured',
  fields: { hint: `to join a quorum, set ${serversKey} and start with empty data directories` },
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
