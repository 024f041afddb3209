import type { HostPort, NodeId } from '@trimaran/common'
import { isGeneratedHost } from '@trimaran/config/zookeeper'

/**
 * The rules by which brokers meet, without any I/O. All that they share is one roll, which is replaced only by a broker
 * that has read its last version.
 *
 * - A broker with a new disk signs it as a newcomer, and waits.
 * - A member that runs admits the newcomers, and writes the roll again if it was lost.
 * - A newcomer founds a cluster only if the roll has no members, or a newcomer has come in the place of each: then no
 *   disk of the former cluster is left.
 */
export interface Roll {
  /** This is null until a cluster is founded. */
  readonly clusterId: string | null
  /** The ticket of the newcomer that has founded the cluster; null if the roll was written again. */
  readonly founder: string | null
  readonly members: readonly Member[]
  readonly newcomers: readonly Newcomer[]
}

export interface Member extends HostPort {
  readonly nodeId: NodeId
  /** A newcomer sees by its ticket that it has become this member. */
  readonly ticket?: string
}

export interface Newcomer extends HostPort {
  /** This is drawn anew by each process. */
  readonly ticket: string
  /** This is null if the settings give none. */
  readonly nodeId: NodeId | null
  /** A member that runs has the same id. */
  readonly isRefused?: boolean
}

export const emptyRoll: Roll = { clusterId: null, founder: null, members: [], newcomers: [] }
const formatVersion = 1
/** Kafka numbers brokers without an id from here on. */
const firstAssignedId = 1001
/** Newcomers that have ended stay on a roll without a running member. So many take about 100 kB. */
const newcomersMax = 1000

export const encodeRoll = (roll: Roll): string =>
  JSON.stringify({ version: formatVersion, ...roll })

/** An id that comes from elsewhere is written into meta.properties, so it must be one word. */
export const isClusterId = (text: unknown): boolean =>
  typeof text === 'string' && /^[\w+/=-]{1,64}$/.test(text)

/** Returns null for what is no roll, or one of a later version. */
export function decodeRoll(text: string): Roll | null {
  if (text === '') return emptyRoll
  try {
    const { version, clusterId, founder, members, newcomers } = JSON.parse(text) as Roll & {
      readonly version: unknown
    }
    const hasAddress = ({ host, port }: HostPort): boolean =>
      typeof host === 'string' && Number.isInteger(port) && port > 0 && port <= 65_535
    const isId = (nodeId: NodeId): boolean => Number.isSafeInteger(nodeId) && nodeId >= 0
    const isWhole =
      version === formatVersion &&
      (clusterId === null ? members.length === 0 : isClusterId(clusterId)) &&
      members.every(each => hasAddress(each) && isId(each.nodeId)) &&
      newcomers.every(each => hasAddress(each) && (each.nodeId === null || isId(each.nodeId)))
    return isWhole ? { clusterId, founder, members, newcomers } : null
  } catch {
    return null
  }
}

export interface Arrival {
  readonly self: Newcomer
  /** The id of the cluster, if this broker founds it. */
  readonly clusterId: string
  /** How long `attendance` of the roll has been the same. */
  readonly quietMs: number
  /** Members that run answer within this time. */
  readonly answerMs: number
  /** This is waited instead where the evidence is weaker. */
  readonly patienceMs: number
  /** A broker may have started alone while ZooKeeper was away, and may find it later than this one. */
  readonly suspectsLoneBroker: boolean
}

export interface Admission {
  readonly role: 'founder' | 'joiner'
  readonly nodeId: NodeId
  readonly clusterId: string
  /** So many brokers are on the roll, this one included. */
  readonly brokerCount: number
}

export type NewcomerStep =
  | { readonly kind: 'write'; readonly write: Roll }
  | { readonly kind: 'wait'; readonly write?: never; readonly missing: readonly Member[] }
  | { readonly kind: 'refused'; readonly write?: never }
  | { readonly kind: 'start'; readonly write?: never; readonly admission: Admission }

/** Says who is on the roll. Each change gives the members time to answer again. */
export const attendance = ({ clusterId, members, newcomers }: Roll): string =>
  JSON.stringify([clusterId, members, newcomers.map(identityOf).toSorted()])

const addressOf = ({ host, port }: HostPort): string => `${host}:${port}`
const identityOf = (newcomer: Newcomer): string => String(newcomer.nodeId ?? addressOf(newcomer))
const waitingOf = ({ newcomers }: Roll): readonly Newcomer[] =>
  newcomers.filter(({ isRefused }) => isRefused !== true)

export function newcomerStep(roll: Roll, arrival: Arrival): NewcomerStep {
  const { self, quietMs, answerMs, patienceMs } = arrival
  const member = roll.members.find(({ ticket }) => ticket === self.ticket)
  if (member !== undefined && roll.clusterId !== null) {
    const role = roll.founder === self.ticket ? 'founder' : 'joiner'
    const brokerCount = roll.members.length + waitingOf(roll).length
    const { clusterId } = roll
    return { kind: 'start', admission: { role, nodeId: member.nodeId, clusterId, brokerCount } }
  }
  const signed = roll.newcomers.find(({ ticket }) => ticket === self.ticket)
  const others = roll.newcomers.filter(each => identityOf(each) !== identityOf(self))
  if (signed === undefined) {
    return { kind: 'write', write: { ...roll, newcomers: [...others, self].slice(-newcomersMax) } }
  }
  if (signed.isRefused === true) return { kind: 'refused' }
  const { missing, isGuessed } = replacements(roll)
  const isDoubtful = isGuessed || (roll.members.length === 0 && arrival.suspectsLoneBroker)
  if (missing.length > 0 || quietMs < (isDoubtful ? patienceMs : answerMs))
    return { kind: 'wait', missing }
  const founded = {
    clusterId: arrival.clusterId,
    founder: self.ticket,
    newcomers: waitingOf({ ...roll, newcomers: others }),
  }
  const nodeId = self.nodeId ?? freeId({ ...founded, members: [] })
  return { kind: 'write', write: { ...founded, members: [{ ...self, nodeId }] } }
}

/**
 * Returns the members in whose place no newcomer has come. A newcomer without an id is known by its address. If Docker
 * has generated that, it is a guess that the newcomer replaces a member with such an address.
 */
function replacements(roll: Roll): { readonly missing: readonly Member[]; isGuessed: boolean } {
  const left = new Set(waitingOf(roll))
  const take = (fits: (newcomer: Newcomer) => boolean): boolean => {
    const found = [...left].find(fits)
    return found !== undefined && left.delete(found)
  }
  const unmatched = roll.members.filter(member => !take(each => replaces(each, member)))
  const isNameless = ({ nodeId, host }: Newcomer): boolean =>
    nodeId === null && isGeneratedHost(host)
  const missing = unmatched.filter(
    ({ nodeId, host }) => !(nodeId >= firstAssignedId && isGeneratedHost(host) && take(isNameless)),
  )
  return { missing, isGuessed: missing.length < unmatched.length }
}

const replaces = (newcomer: Newcomer, member: Member): boolean =>
  newcomer.nodeId === null
    ? addressOf(newcomer) === addressOf(member)
    : newcomer.nodeId === member.nodeId

function freeId({ members, newcomers }: Roll): NodeId {
  const ids = [...members, ...newcomers].map(({ nodeId }) => nodeId ?? 0)
  return Math.max(firstAssignedId - 1, ...ids) + 1
}

export interface Presence {
  readonly self: Member
  readonly clusterId: string
  /** The node has a log of its quorum. Until then a newcomer could get nothing from it. */
  readonly hasHistory: boolean
  /** The brokers in this node's metadata, with their addresses for nodes. */
  readonly brokers: readonly (Member & { readonly isLive: boolean })[]
}

export type MemberStep =
  | { readonly kind: 'write'; readonly write: Roll }
  | { readonly kind: 'listed'; readonly write?: never; readonly members: readonly Member[] }
  | { readonly kind: 'otherCluster'; readonly write?: never; readonly clusterId: string }

export function memberStep(roll: Roll, presence: Presence): MemberStep {
  const { self, clusterId, hasHistory, brokers } = presence
  if (roll.clusterId !== null && roll.clusterId !== clusterId)
    return { kind: 'otherCluster', clusterId: roll.clusterId }
  // Brokers that are down are listed too: as long as one of them may have its disk, no newcomer may found.
  const members = new Map<NodeId, Member>(roll.members.map(each => [each.nodeId, each]))
  for (const { nodeId, host, port } of brokers) {
    if (!members.has(nodeId)) members.set(nodeId, { nodeId, host, port })
  }
  const { nodeId: ownId, host, port } = self
  members.set(ownId, { ...members.get(ownId), nodeId: ownId, host, port })
  const isLive = (nodeId: NodeId | null): boolean =>
    nodeId === ownId || brokers.some(each => each.nodeId === nodeId && each.isLive)
  const newcomers: Newcomer[] = []
  for (const newcomer of roll.newcomers) {
    if (newcomer.ticket === self.ticket) continue
    const listed = { ...roll, members: [...members.values()] }
    const former = listed.members.find(member => replaces(newcomer, member))
    const nodeId = former?.nodeId ?? newcomer.nodeId ?? freeId(listed)
    if (nodeId === ownId) newcomers.push({ ...newcomer, isRefused: true })
    else if (!hasHistory || newcomer.isRefused === true || isLive(nodeId)) newcomers.push(newcomer)
    else members.set(nodeId, { ...newcomer, nodeId })
  }
  const next = { ...roll, clusterId, members: [...members.values()], newcomers }
  return encodeRoll(next) === encodeRoll(roll)
    ? { kind: 'listed', members: roll.members }
    : { kind: 'write', write: next }
}
