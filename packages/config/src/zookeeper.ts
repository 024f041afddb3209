import { existsSync } from 'node:fs'
import { isIP } from 'node:net'
import { hostname } from 'node:os'
import { join } from 'node:path'
import type { HostPort, NodeId } from '@trimaran/common'
import { type MeetingRole, storedIdentity, storedRole } from './data-directory.ts'
import { itemsOf, type NamedAddress } from './listeners.ts'
import type { NodeAddresses } from './node-addresses.ts'
import type { ConfigNotice } from './notices.ts'
import { controllerListener } from './quorum-config.ts'

/** Docker names a container's machine like this unless it is given a name. */
export const isGeneratedHost = (host: string): boolean => /^[0-9a-f]{12}$/.test(host)

export interface EnsembleAddress {
  readonly servers: readonly HostPort[]
  /** The path after the servers, without a slash at its end; empty for the root. */
  readonly chroot: string
  /** The settings say that the servers expect TLS, which this client does not support. */
  readonly usesTls?: boolean
}

/** What a broker needs whose settings name no quorum, in case it meets others at a ZooKeeper (meeting/). */
export interface MeetingConfig {
  /** The value of `zookeeper.connect`. */
  readonly connect: string
  readonly ensemble: EnsembleAddress | null
  /** How long a new broker waits for a ZooKeeper that it has reason to expect. */
  readonly timeoutMs: number
  readonly isIdGiven: boolean
  readonly isContainer: boolean
  /** The setting that says that there are several brokers; null if none does. */
  readonly signOfOthers: string | null
  /** Only its id tells this broker of others, so the one with id 1 knows of none. */
  readonly mayHaveLoneNeighbour: boolean
  /** The setting with which several brokers do without ZooKeeper. */
  readonly votersLine: string
  /** The listener for clients where nodes connect too; null if the settings give nodes a port of their own. */
  readonly sharedListener: NamedAddress | null
  readonly nodeAdvertised: HostPort
  /** What clients are told if there are several brokers. */
  readonly advertised: readonly NamedAddress[]
  /** The properties without the defaults of a node that stays alone. */
  readonly properties: ReadonlyMap<string, string>
}

interface Place extends NodeAddresses {
  readonly nodeId: NodeId
  readonly isIdGiven: boolean
  /** The settings come from the environment of a container. */
  readonly isContainer: boolean
}

/** Keys that are above 1 only where there are several brokers. */
const countKeys = [
  'default.replication.factor',
  'min.insync.replicas',
  'offsets.topic.replication.factor',
  'transaction.state.log.min.isr',
  'transaction.state.log.replication.factor',
]
/** Kafka itself assigns ids above this one, so such an id says nothing about other brokers. */
const chosenIdMax = 1000
/** This port is proposed for nodes because published files give clients 9092 to 9094, also after a 1, 2 or 3. */
const proposedPort = 9193
const fewestNodes = 3
const defaultZookeeperPort = 2181
/** Kafka's default of both timeouts. */
const defaultTimeoutMs = 18_000
const timeoutKeys = ['zookeeper.connection.timeout.ms', 'zookeeper.session.timeout.ms']

export function meetingOf(
  given: ReadonlyMap<string, string>,
  place: Place,
  properties: ReadonlyMap<string, string>,
): MeetingConfig {
  const { nodeId, isIdGiven, isContainer } = place
  const connect = given.get('zookeeper.connect') ?? ''
  const countKey = countKeys.find(each => Number(given.get(each)) > 1)
  const signOfId = nodeId > 1 && nodeId <= chosenIdMax ? `the id ${nodeId}` : null
  return {
    connect,
    ensemble: ensembleOf(given),
    timeoutMs:
      timeoutKeys.map(key => Number(given.get(key))).find(ms => ms > 0) ?? defaultTimeoutMs,
    isIdGiven,
    isContainer,
    signOfOthers: countKey === undefined ? signOfId : `${countKey}=${given.get(countKey)}`,
    mayHaveLoneNeighbour: countKey === undefined && signOfId !== null,
    votersLine: votersLine(given, place),
    ...betweenBrokers(given, place),
    properties,
  }
}

export function ensembleOf(given: ReadonlyMap<string, string>): EnsembleAddress | null {
  const ensemble = parseEnsemble(given.get('zookeeper.connect') ?? '')
  // The second key is Bitnami's KAFKA_ZOOKEEPER_PROTOCOL.
  const usesTls =
    given.get('zookeeper.ssl.client.enable')?.toLowerCase() === 'true' ||
    /SSL$/i.test(given.get('zookeeper.protocol') ?? '')
  return ensemble && { ...ensemble, usesTls }
}

/** Parses `host:port,…/chroot`. Returns null unless it names a server, and nothing that is none. */
export function parseEnsemble(connect: string): EnsembleAddress | null {
  const [hosts = '', ...path] = connect.split('/')
  const servers = itemsOf(hosts).map(item => {
    const [, v6, name, port] = /^(?:\[([^\]]+)\]|([\w.-]+))(?::(\d+))?$/.exec(item) ?? []
    return { host: v6 ?? name ?? '', port: Number(port ?? defaultZookeeperPort) }
  })
  const isValid = ({ host, port }: HostPort): boolean => host !== '' && port > 0 && port <= 65_535
  if (servers.length === 0 || !servers.every(isValid)) return null
  const names = path.map(name => name.trim()).filter(name => name !== '')
  return { servers, chroot: names.map(name => `/${name}`).join('') }
}

/**
 * Kafka's brokers reach each other at the advertised address of one listener, and files for them publish no other port.
 * So nodes connect there too, unless the settings give them a port.
 */
function betweenBrokers(
  given: ReadonlyMap<string, string>,
  { listeners, advertised: alone, nodeAdvertised }: NodeAddresses,
): Pick<MeetingConfig, 'sharedListener' | 'nodeAdvertised' | 'advertised'> {
  const isGiven = (key: string): boolean => (given.get(key) ?? '') !== ''
  const keys = ['inter.broker.listener.name', 'security.inter.broker.protocol'].filter(isGiven)
  const wanted = (given.get(keys[0] ?? '') ?? 'PLAINTEXT').toUpperCase()
  // Without any of these keys a single broker tells clients localhost, which leads no other machine here.
  const isNamed = ['listeners', 'advertised.listeners', 'advertised.host.name', 'host.name'].some(
    isGiven,
  )
  const advertised = isNamed ? alone : alone.map(each => ({ ...each, host: hostname() }))
  const served = advertised.filter(({ name }) => listeners.some(each => each.name === name))
  const told = served.find(({ name }) => name === wanted) ?? served[0]
  const sharedListener = listeners.find(({ name }) => name === told?.name)
  const hasOwnPort =
    ['node.listener', 'node.advertised.listener'].some(isGiven) ||
    controllerListener(given, 'listeners') !== null
  if (hasOwnPort || told === undefined || sharedListener === undefined || told.port === 0)
    return { sharedListener: null, nodeAdvertised, advertised }
  return { sharedListener, nodeAdvertised: { host: told.host, port: told.port }, advertised }
}

/** What the data directory of such a broker says. */
export interface StoredMeeting {
  /** The directory has never been in a cluster. It may have been formatted. */
  readonly isNew: boolean
  /** This is null for a new directory, and for one that was begun without a meeting. */
  readonly role: MeetingRole | null
  readonly nodeId: NodeId | null
  readonly clusterId: string | null
}

export function storedMeeting(place: {
  readonly dataDirectory: string
  readonly metadataDirectory: string
}): StoredMeeting {
  const role = storedRole(place.dataDirectory)
  const { nodeId = null, clusterId = null } = storedIdentity(place.dataDirectory) ?? {}
  // Every database of LevelDB has this file.
  const hasStore = existsSync(join(place.metadataDirectory, 'CURRENT'))
  return { isNew: role === null && (!hasStore || nodeId === null), role, nodeId, clusterId }
}

/** Returns a notice of the keys for ZooKeeper that have no effect. */
export function zookeeperNotices(
  given: ReadonlyMap<string, string>,
  meeting: MeetingConfig | null,
): readonly ConfigNotice[] {
  const used = meeting?.ensemble == null ? [] : ['zookeeper.connect', ...timeoutKeys]
  const ignored = [...given]
    .filter(([key, text]) => key.startsWith('zookeeper.') && text !== '' && !used.includes(key))
    .map(([key]) => key)
  if (ignored.length === 0) return []
  const removable = { ignored, hint: 'these keys can be removed' }
  if (used.length > 0)
    return [{ level: 'info', phrase: 'zookeeper is only where brokers meet', fields: removable }]
  const phrase = 'no zookeeper is used: metadata lives in the quorum'
  if (meeting === null || meeting.connect === '')
    return [{ level: 'info', phrase, fields: removable }]
  const hint = `'${meeting.connect}' is not host:port,…/path, so this node meets no other brokers`
  return [{ level: 'warn', phrase, fields: { ignored, hint } }]
}

function votersLine(given: ReadonlyMap<string, string>, place: Place): string {
  const { nodeId, isContainer } = place
  const count = Math.max(fewestNodes, ...countKeys.map(key => Number(given.get(key) ?? 0)))
  const first = nodeId === 0 ? 0 : 1
  const others = Array.from({ length: count }, (_, at) => first + at).filter(id => id !== nodeId)
  const own = ownName(place)
  const isNumbered = new RegExp(`^\\D*${nodeId}\\D*$`).test(own)
  const voters = [nodeId, ...others.slice(0, count - 1)]
    .toSorted((a, b) => a - b)
    .map(id => {
      if (id === nodeId) return `${id}@${own}:${proposedPort}`
      return `${id}@${isNumbered ? own.replace(/\d+/, String(id)) : 'HOST'}:${proposedPort}`
    })
  const key = isContainer ? 'KAFKA_CONTROLLER_QUORUM_VOTERS' : 'controller.quorum.voters'
  return `${key}=${voters.join(',')}`
}

/** Returns the name under which other brokers reach this one. A container's generated hostname is of no use. */
function ownName({ advertised }: Place): string {
  const machine = hostname()
  if (!isGeneratedHost(machine)) return machine
  const named = advertised.find(
    ({ host }) => host !== 'localhost' && host !== machine && isIP(host) === 0,
  )
  return named?.host ?? 'HOST'
}
