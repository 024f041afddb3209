import {
  type Clock,
  ClusterError,
  type EventId,
  nextRunMs,
  type NodeId,
  type Offset,
  type EmitEvent,
  isInternalError,
  isProgrammingError,
} from '@trimaran/common'
import { longStallMs } from '@trimaran/journal/stalls'
import type { ChangedSetting, LocalFacts, NewEvent } from '@trimaran/common'
import { productVersion } from '@trimaran/common/tool'
import { settingDef } from '@trimaran/metadata'
import type { RaftStatus } from '@trimaran/raft'
import type { PeerHealth } from '../node/peer-health.ts'
import type { Journal, StartRecord } from './journal.ts'

const checkIntervalMs = 1000
/**
 * How many consecutive checks without a quorum leader are tolerated before `quorum.lost`. An
 * election takes a few seconds at worst, and at startup the other nodes may not be up yet.
 */
const leaderlessChecksMax = { running: 2, starting: 10 }
const errorLengthMax = 1000

interface PeerOutage {
  readonly sinceMs: number
  readonly eventId: EventId
  isUnreachable: boolean
}

type QuorumState = Pick<RaftStatus, 'leaderId' | 'role' | 'voters' | 'hasContactedLeader'>

/** Emits events about a node's lifecycle and its view of its peers. */
export class NodeEvents {
  readonly #nodeId: NodeId
  readonly #journal: Journal
  readonly #peers: PeerHealth
  readonly #clock: Clock
  readonly #emit: EmitEvent
  readonly #peerOutages = new Map<NodeId, PeerOutage>()
  readonly #peerIncarnations = new Map<NodeId, string | undefined>()
  #leaderlessChecks = 0
  #quorumLoss: EventId | null = null

  constructor(
    nodeId: NodeId,
    journal: Journal,
    peers: PeerHealth,
    ports: { readonly clock: Clock; readonly emit: EmitEvent },
  ) {
    this.#nodeId = nodeId
    this.#journal = journal
    this.#peers = peers
    this.#clock = ports.clock
    this.#emit = ports.emit
  }

  started(
    properties: ReadonlyMap<string, string>,
    quorum: () => QuorumState,
    configuredKeys?: ReadonlySet<string>,
    hadSyncedWrites = false,
  ): void {
    const settings = nonSecretSettings(properties)
    const derivedKeys = Object.keys(settings).filter(key => configuredKeys?.has(key) === false)
    const start = { version: productVersion, settings, derivedKeys }
    const previousStart = this.#journal.replaceStartRecord(start)
    const last = this.#journal.find('node', ({ kind }) => Object.hasOwn(exitKinds, kind))
    const hasRunBefore = last !== undefined || previousStart !== null
    const previous = exitKinds[last?.kind ?? ''] ?? (hasRunBefore ? 'killed' : 'unknown')
    this.#emit({
      kind: 'node.started',
      about: { nodes: [this.#nodeId] },
      cause: previous === 'killed' ? null : (last?.id ?? null),
      facts: {
        version: start.version,
        previous,
        previousVersion: previousStart?.version ?? null,
        changedSettings: previousStart === null ? [] : changesBetween(previousStart, start),
        ...(hadSyncedWrites && { hadSyncedWrites }),
      },
    })
    this.#scheduleCheck(quorum)
  }

  emitLifecycle(kind: 'node.stopping' | 'node.stopped'): void {
    this.#emit({ kind, about: { nodes: [this.#nodeId] }, facts: {} })
  }

  /**
   * Emits `journal.gap` for the metadata offsets that a snapshot skipped. A snapshot from the
   * node's own disk (`isLocal`) leaves no gap, because its events were recorded earlier, unless the
   * journal has no replicated events at all.
   */
  snapshotLoaded(loaded: { fromOffset: Offset; toOffset: Offset; isLocal: boolean }): void {
    const { lastOffset } = this.#journal
    const facts = {
      fromOffset: Math.max(loaded.fromOffset, lastOffset + 1),
      toOffset: loaded.toOffset,
    }
    if ((loaded.isLocal && lastOffset >= 0) || facts.fromOffset >= facts.toOffset) return
    this.#emit({ kind: 'journal.gap', about: { nodes: [this.#nodeId] }, facts })
  }

  /** `isRefused` means ECONNREFUSED: the peer's process has ended, or a firewall rejects it. */
  onPeerDown(nodeId: NodeId, isRefused: boolean): void {
    const eventId = this.#emit({
      kind: 'peer.gone',
      about: { nodes: [nodeId] },
      // A refused connection can follow a keepalive timeout in the same outage.
      cause: this.#peerOutages.get(nodeId)?.eventId ?? null,
      facts: { isRefused },
    })
    if (!this.#peerOutages.has(nodeId))
      this.#peerOutages.set(nodeId, {
        sinceMs: this.#clock.monotonicMs(),
        eventId,
        isUnreachable: false,
      })
  }

  peerReachable(nodeId: NodeId): void {
    const previous = this.#peerIncarnations.get(nodeId)
    const current = this.#peers.incarnationOf(nodeId)
    this.#peerIncarnations.set(nodeId, current)
    const outage = this.#peerOutages.get(nodeId)
    if (outage === undefined) return
    this.#peerOutages.delete(nodeId)
    const facts = {
      awayMs: Math.round(this.#clock.monotonicMs() - outage.sinceMs),
      ...(previous !== undefined &&
        current !== undefined && { isSameProcess: previous === current }),
    }
    this.#emit({ kind: 'peer.back', about: { nodes: [nodeId] }, cause: outage.eventId, facts })
  }

  #scheduleCheck(quorum: () => QuorumState): void {
    const dueMs = nextRunMs(this.#clock.monotonicMs(), checkIntervalMs)
    this.#clock.wakeAt(dueMs, () => {
      const pauseMs = Math.round(this.#clock.monotonicMs() - dueMs)
      if (pauseMs >= longStallMs) {
        const about = { nodes: [this.#nodeId] }
        this.#emit({ kind: 'node.paused', about, facts: {}, cost: { pauseMs } })
      }
      // After a pause, messages from the peers may be waiting in the sockets.
      if (pauseMs < longStallMs) this.#reportUnreachable()
      this.#reportQuorum(quorum())
      this.#scheduleCheck(quorum)
    })
  }

  /**
   * Nothing is replicated without a leader, so these local events are the only record of quorum
   * loss or of a network partition.
   */
  #reportQuorum({ leaderId, role, voters, hasContactedLeader }: QuorumState): void {
    const about = { nodes: [this.#nodeId] }
    if (leaderId !== null && (role === 'leader' || role === 'follower')) {
      const cost = { pauseMs: this.#leaderlessChecks * checkIntervalMs }
      const cause = this.#quorumLoss
      if (cause !== null)
        this.#emit({ kind: 'quorum.found', about, cause, facts: { leader: leaderId }, cost })
      this.#quorumLoss = null
      this.#leaderlessChecks = 0
    } else if (
      ++this.#leaderlessChecks > leaderlessChecksMax[hasContactedLeader ? 'running' : 'starting']
    ) {
      const facts = { voters: voters.map(({ nodeId }) => nodeId) }
      this.#quorumLoss ??= this.#emit({ kind: 'quorum.lost', about, facts })
    }
  }

  #reportUnreachable(): void {
    // An unresponsive link can recover without a new connection.
    for (const { nodeId, state } of this.#peerOutages.size > 0 ? this.#peers.statuses() : [])
      if (state === 'connected' && this.#peerOutages.get(nodeId)?.isUnreachable)
        this.peerReachable(nodeId)
    for (const { nodeId, address, reason, forMs } of this.#peers.unreachable()) {
      if (nodeId === null || this.#peerOutages.get(nodeId)?.isUnreachable === true) continue
      const about = { nodes: [nodeId] }
      const facts = { reason, address, isUnfenced: this.#peers.isUnfenced(nodeId) }
      const eventId = this.#emit({ kind: 'peer.unreachable', about, facts })
      const sinceMs = this.#clock.monotonicMs() - forMs
      this.#peerOutages.set(nodeId, {
        sinceMs,
        eventId,
        ...this.#peerOutages.get(nodeId),
        isUnreachable: true,
      })
    }
  }
}

/** How the previous process ended, by its last lifecycle event. */
const exitKinds: Readonly<Record<string, LocalFacts['node.started']['previous']>> = {
  'node.started': 'killed',
  'node.stopped': 'stopped',
  'node.died': 'died',
}

/** A failed startup reports bad settings and data with plain errors, which are not bugs. */
export function crashEvent(nodeId: NodeId, err: unknown, phase?: 'startup'): NewEvent {
  const isError = err instanceof Error
  const code = err instanceof ClusterError ? err.code : isError ? err.name : 'Error'
  const isBug = phase === 'startup' ? isProgrammingError(err) : isInternalError(err)
  const mark = isBug && { internalError: true as const }
  const facts = { code, error: errorMessageOf(err), ...mark }
  return { kind: 'node.died', about: { nodes: [nodeId] }, facts, details: { err } }
}

export const errorMessageOf = (err: unknown): string =>
  (err instanceof Error ? err.message : String(err)).slice(0, errorLengthMax)

const nonSecretTypes = new Set(['boolean', 'short', 'int', 'long', 'double'])

/**
 * Keeps only known keys with numeric or boolean values, because any string may contain a secret.
 */
const nonSecretSettings = (properties: ReadonlyMap<string, string>): StartRecord['settings'] =>
  Object.fromEntries(
    [...properties].filter(
      ([key, value]) =>
        nonSecretTypes.has(settingDef(key)?.type ?? '') &&
        /^\s*(true|false|[\d.e+-]+)\s*$/i.test(value),
    ),
  )

/** Omits derived values, such as budgets that follow the memory limit, since nobody set them. */
function changesBetween(previousStart: StartRecord, now: StartRecord): ChangedSetting[] {
  const configuredValue = ({ settings, derivedKeys = now.derivedKeys }: StartRecord, key: string) =>
    derivedKeys?.includes(key) === true ? null : (settings[key] ?? null)
  return Object.keys({ ...previousStart.settings, ...now.settings })
    .sort()
    .map(key => ({ key, from: configuredValue(previousStart, key), to: configuredValue(now, key) }))
    .filter(({ from, to }) => from !== to)
}
