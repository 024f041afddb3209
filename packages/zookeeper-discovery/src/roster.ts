import type { HostPort, NodeId } from '@trimaran/common'
import { isDockerGeneratedHost } from '@trimaran/config/zookeeper'

/**
 * The rules of ZooKeeper discovery, without I/O. The roster is the list of a cluster's brokers. It
 * is stored in one znode, which brokers update by compare-and-set on its version.
 *
 * - A broker with an empty data directory adds itself as a newcomer and waits.
 * - A running member turns newcomers into members, and recreates the roster if it was lost.
 * - A newcomer bootstraps a cluster only if the roster has no members, or if every member has been
 *   replaced by a newcomer, which means that no disk of the previous cluster is left.
 */
export interface Roster {
  /** Null until a cluster is bootstrapped. */
  readonly clusterId: string | null
  /** The ticket of the newcomer that bootstrapped the cluster; null if the roster was recreated. */
  readonly founder: string | null
  readonly members: readonly Member[]
  readonly newcomers: readonly Newcomer[]
}

export interface Member extends HostPort {
  readonly nodeId: NodeId
  /** The ticket that this member had as a newcomer, by which it recognizes that it was accepted. */
  readonly ticket?: string
}

export interface Newcomer extends HostPort {
  /** A random ID that identifies the broker process. It changes with each start. */
  readonly ticket: string
  /** Null if no ID is configured. */
  readonly nodeId: NodeId | null
  /** Set if the newcomer was rejected because a running member has the same ID. */
  readonly isRefused?: boolean
}

export const emptyRoster: Roster = { clusterId: null, founder: null, members: [], newcomers: [] }
const formatVersion = 1
/** The first ID that Kafka generates for brokers without a configured one. */
const firstAssignedId = 1001
/** Without a running member, dead newcomers stay on the roster. This many take about 100 kB. */
const newcomersMax = 1000

export const encodeRoster = (roster: Roster): string =>
  JSON.stringify({ version: formatVersion, ...roster })

/** The ID is untrusted input that is written to meta.properties, so it must be a single word. */
export const isClusterId = (text: unknown): boolean =>
  typeof text === 'string' && /^[\w+/=-]{1,64}$/.test(text)

/** Returns null if the text is invalid or has a newer format version. */
export function decodeRoster(text: string): Roster | null {
  if (text === '') return emptyRoster
  try {
    const { version, clusterId, founder, members, newcomers } = JSON.parse(text) as Roster & {
      readonly version: unknown
    }
    const hasAddress = ({ host, port }: HostPort): boolean =>
      typeof host === 'string' && Number.isInteger(port) && port > 0 && port <= 65_535
    const isId = (nodeId: NodeId): boolean => Number.isSafeInteger(nodeId) && nodeId >= 0
    const isValid =
      version === formatVersion &&
      (clusterId === null ? members.length === 0 : isClusterId(clusterId)) &&
      members.every(each => hasAddress(each) && isId(each.nodeId)) &&
      newcomers.every(each => hasAddress(each) && (each.nodeId === null || isId(each.nodeId)))
    return isValid ? { clusterId, founder, members, newcomers } : null
  } catch {
    return null
  }
}

export interface NewcomerContext {
  readonly self: Newcomer
  /** The cluster ID if this broker bootstraps the cluster. */
  readonly clusterId: string
  /** How long the roster's `fingerprint` has been unchanged. */
  readonly unchangedMs: number
  /** Running members respond within this time. */
  readonly memberResponseMs: number
  /**
   * Replaces `memberResponseMs` if it is less certain that no other cluster exists: a member was
   * matched to a newcomer only by a guess, or `suspectsStandaloneBroker` is set.
   */
  readonly extendedWaitMs: number
  /**
   * A broker may have started alone while ZooKeeper was down, and may reconnect later than this
   * one.
   */
  readonly suspectsStandaloneBroker: boolean
}

/**
 * The result of a new broker's discovery: its cluster, its ID, and whether it bootstraps the
 * cluster (`founder`) or joins it (`joiner`).
 */
export interface JoinResult {
  readonly role: 'founder' | 'joiner'
  readonly nodeId: NodeId
  readonly clusterId: string
  /** The number of brokers on the roster, including this one. */
  readonly brokerCount: number
}

export type NewcomerStep =
  | { readonly kind: 'write'; readonly write: Roster }
  | { readonly kind: 'wait'; readonly write?: never; readonly missing: readonly Member[] }
  | { readonly kind: 'rejected'; readonly write?: never }
  | { readonly kind: 'start'; readonly write?: never; readonly joinResult: JoinResult }

/** Summarizes who is on the roster. Each change restarts the wait for members to respond. */
export const fingerprint = ({ clusterId, members, newcomers }: Roster): string =>
  JSON.stringify([clusterId, members, newcomers.map(identityOf).toSorted()])

const formatAddress = ({ host, port }: HostPort): string => `${host}:${port}`
const identityOf = (newcomer: Newcomer): string =>
  String(newcomer.nodeId ?? formatAddress(newcomer))
const pendingNewcomers = ({ newcomers }: Roster): readonly Newcomer[] =>
  newcomers.filter(({ isRefused }) => isRefused !== true)

export function newcomerStep(roster: Roster, context: NewcomerContext): NewcomerStep {
  const { self, unchangedMs, memberResponseMs, extendedWaitMs } = context
  const member = roster.members.find(({ ticket }) => ticket === self.ticket)
  if (member !== undefined && roster.clusterId !== null) {
    const role = roster.founder === self.ticket ? 'founder' : 'joiner'
    const brokerCount = roster.members.length + pendingNewcomers(roster).length
    const { clusterId } = roster
    return { kind: 'start', joinResult: { role, nodeId: member.nodeId, clusterId, brokerCount } }
  }
  const registered = roster.newcomers.find(({ ticket }) => ticket === self.ticket)
  const others = roster.newcomers.filter(each => identityOf(each) !== identityOf(self))
  if (registered === undefined) {
    return {
      kind: 'write',
      write: { ...roster, newcomers: [...others, self].slice(-newcomersMax) },
    }
  }
  if (registered.isRefused === true) return { kind: 'rejected' }
  const { missing, isGuessed } = findUnreplacedMembers(roster)
  const needsExtendedWait =
    isGuessed || (roster.members.length === 0 && context.suspectsStandaloneBroker)
  if (missing.length > 0 || unchangedMs < (needsExtendedWait ? extendedWaitMs : memberResponseMs))
    return { kind: 'wait', missing }
  const bootstrapped = {
    clusterId: context.clusterId,
    founder: self.ticket,
    newcomers: pendingNewcomers({ ...roster, newcomers: others }),
  }
  const nodeId = self.nodeId ?? freeId({ ...bootstrapped, members: [] })
  return { kind: 'write', write: { ...bootstrapped, members: [{ ...self, nodeId }] } }
}

/**
 * Returns the members that no newcomer replaces. A newcomer without an ID is identified by its
 * address. If Docker generated that address, the newcomer is assumed to replace a member that also
 * has a generated one.
 */
function findUnreplacedMembers(roster: Roster): {
  readonly missing: readonly Member[]
  isGuessed: boolean
} {
  const unassigned = new Set(pendingNewcomers(roster))
  const removeFirst = (matches: (newcomer: Newcomer) => boolean): boolean => {
    const found = [...unassigned].find(matches)
    return found !== undefined && unassigned.delete(found)
  }
  const unmatched = roster.members.filter(member => !removeFirst(each => replaces(each, member)))
  const hasGeneratedIdentity = ({ nodeId, host }: Newcomer): boolean =>
    nodeId === null && isDockerGeneratedHost(host)
  const missing = unmatched.filter(
    ({ nodeId, host }) =>
      !(
        nodeId >= firstAssignedId &&
        isDockerGeneratedHost(host) &&
        removeFirst(hasGeneratedIdentity)
      ),
  )
  return { missing, isGuessed: missing.length < unmatched.length }
}

const replaces = (newcomer: Newcomer, member: Member): boolean =>
  newcomer.nodeId === null
    ? formatAddress(newcomer) === formatAddress(member)
    : newcomer.nodeId === member.nodeId

function freeId({ members, newcomers }: Roster): NodeId {
  const ids = [...members, ...newcomers].map(({ nodeId }) => nodeId ?? 0)
  return Math.max(firstAssignedId - 1, ...ids) + 1
}

export interface MemberContext {
  readonly self: Member
  readonly clusterId: string
  /**
   * The node has a metadata log. Until it does, it accepts no newcomers, because they could not
   * replicate the metadata from it.
   */
  readonly hasMetadataLog: boolean
  /** The brokers in this node's metadata, with their inter-node addresses. */
  readonly brokers: readonly (Member & { readonly isLive: boolean })[]
}

export type MemberStep =
  | { readonly kind: 'write'; readonly write: Roster }
  | { readonly kind: 'listed'; readonly write?: never; readonly members: readonly Member[] }
  | { readonly kind: 'otherCluster'; readonly write?: never; readonly clusterId: string }

export function memberStep(roster: Roster, context: MemberContext): MemberStep {
  const { self, clusterId, hasMetadataLog, brokers } = context
  if (roster.clusterId !== null && roster.clusterId !== clusterId)
    return { kind: 'otherCluster', clusterId: roster.clusterId }
  // List brokers that are down too: while one of them may still have its disk, no newcomer may
  // bootstrap a cluster.
  const members = new Map<NodeId, Member>(roster.members.map(each => [each.nodeId, each]))
  for (const { nodeId, host, port } of brokers) {
    if (!members.has(nodeId)) members.set(nodeId, { nodeId, host, port })
  }
  const { nodeId: selfId, host, port } = self
  members.set(selfId, { ...members.get(selfId), nodeId: selfId, host, port })
  const isLive = (nodeId: NodeId | null): boolean =>
    nodeId === selfId || brokers.some(each => each.nodeId === nodeId && each.isLive)
  const newcomers: Newcomer[] = []
  for (const newcomer of roster.newcomers) {
    if (newcomer.ticket === self.ticket) continue
    const listed = { ...roster, members: [...members.values()] }
    const previous = listed.members.find(member => replaces(newcomer, member))
    const nodeId = previous?.nodeId ?? newcomer.nodeId ?? freeId(listed)
    if (nodeId === selfId) newcomers.push({ ...newcomer, isRefused: true })
    else if (!hasMetadataLog || newcomer.isRefused === true || isLive(nodeId))
      newcomers.push(newcomer)
    else members.set(nodeId, { ...newcomer, nodeId })
  }
  const next = { ...roster, clusterId, members: [...members.values()], newcomers }
  return encodeRoster(next) === encodeRoster(roster)
    ? { kind: 'listed', members: roster.members }
    : { kind: 'write', write: next }
}
