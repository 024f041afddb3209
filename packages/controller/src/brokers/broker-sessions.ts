import type { BrokerEpoch, BrokerId, Offset } from '@trimaran/common'
import type { DiskStall, TopicPartitions } from '@trimaran/metadata'
import type { HandoverReports } from '../partitions/handover-reports.ts'

interface Session {
  readonly epoch: BrokerEpoch
  expiresAtMs: number
  /** False until this controller receives a registration or heartbeat from the broker. */
  hasContacted: boolean
  /**
   * The end of the metadata that the broker has applied, as of its last heartbeat; -1 before the
   * first.
   */
  metadataOffset: Offset
  /**
   * The broker may shut down once all other brokers have applied the metadata below this offset.
   * Null if it has not requested a shutdown.
   */
  shutdownOffset: Offset | null
  diskStall?: DiskStall | null
  hasFullDisk?: boolean
  damagedReplicas?: TopicPartitions | undefined
  /** When the broker registered, if that followed a clean shutdown. */
  cleanRestartMs?: number
  /** The reports that came with the broker's request to shut down. */
  shutdownReports?: HandoverReports | null
  /** The offset of the last entry that may have made the broker a leader. */
  electedOffset?: Offset
}

/**
 * Tracks broker sessions, which heartbeats renew. Sessions are not replicated: a new controller
 * grants every unfenced broker a full session. There is at most one per registered broker.
 */
export class BrokerSessions {
  readonly #sessions = new Map<BrokerId, Session>()
  readonly #sessionTimeoutMs: number

  constructor(sessionTimeoutMs: number) {
    this.#sessionTimeoutMs = sessionTimeoutMs
  }

  touch(brokerId: BrokerId, epoch: BrokerEpoch, nowMs: number, metadataOffset?: Offset): void {
    const expiresAtMs = nowMs + this.#sessionTimeoutMs
    const session = this.#sessions.get(brokerId)
    if (session === undefined || session.epoch !== epoch) {
      const fresh = { epoch, expiresAtMs, hasContacted: true, shutdownOffset: null }
      this.#sessions.set(brokerId, { ...fresh, metadataOffset: metadataOffset ?? -1 })
      return
    }
    session.expiresAtMs = expiresAtMs
    session.hasContacted = true
    session.metadataOffset = Math.max(session.metadataOffset, metadataOffset ?? -1)
  }

  /** Starts a session without a heartbeat. A new controller does this for every unfenced broker. */
  grant(brokerId: BrokerId, epoch: BrokerEpoch, nowMs: number): void {
    const expiresAtMs = nowMs + this.#sessionTimeoutMs
    const granted = {
      epoch,
      expiresAtMs,
      hasContacted: false,
      metadataOffset: -1,
      shutdownOffset: null,
    }
    this.#sessions.set(brokerId, granted)
  }

  end(brokerId: BrokerId): void {
    this.#sessions.delete(brokerId)
  }

  hasContacted(brokerId: BrokerId, epoch: BrokerEpoch | undefined): boolean {
    const session = this.#sessions.get(brokerId)
    return session !== undefined && session.epoch === epoch && session.hasContacted
  }

  reportDiskStall(brokerId: BrokerId, stall: DiskStall | null): void {
    const session = this.#sessions.get(brokerId)
    if (session !== undefined) session.diskStall = stall
  }

  diskStallOf(brokerId: BrokerId): DiskStall | null {
    return this.#sessions.get(brokerId)?.diskStall ?? null
  }

  reportFullDisk(brokerId: BrokerId, isFull: boolean): void {
    const session = this.#sessions.get(brokerId)
    if (session !== undefined) session.hasFullDisk = isFull
  }

  hasFullDisk(brokerId: BrokerId): boolean {
    return this.#sessions.get(brokerId)?.hasFullDisk === true
  }

  reportDamagedReplicas(brokerId: BrokerId, replicas: TopicPartitions | undefined): void {
    const session = this.#sessions.get(brokerId)
    if (session !== undefined) session.damagedReplicas = replicas
  }

  damagedReplicasOf(brokerId: BrokerId): TopicPartitions | undefined {
    return this.#sessions.get(brokerId)?.damagedReplicas
  }

  recordCleanRestart(brokerId: BrokerId, nowMs: number): void {
    const session = this.#sessions.get(brokerId)
    if (session !== undefined) session.cleanRestartMs = nowMs
  }

  /** True for one session timeout after a registration that followed a clean shutdown. */
  hasRestartedCleanly(brokerId: BrokerId, nowMs: number): boolean {
    const restartMs = this.#sessions.get(brokerId)?.cleanRestartMs ?? -Infinity
    return nowMs - restartMs < this.#sessionTimeoutMs
  }

  recordElection(brokerId: BrokerId, offset: Offset): void {
    const session = this.#sessions.get(brokerId)
    if (session === undefined) return
    session.electedOffset = offset
    session.shutdownReports = null
  }

  /**
   * Stores the reports of a stopping broker, which it made at `metadataOffset`. They are ignored
   * if it has been elected since, because they may then omit a partition.
   */
  reportShutdown(brokerId: BrokerId, metadataOffset: Offset, reports: HandoverReports): void {
    const session = this.#sessions.get(brokerId)
    if (session !== undefined && metadataOffset > (session.electedOffset ?? -1))
      session.shutdownReports = reports
  }

  shutdownReportsOf(brokerId: BrokerId): HandoverReports | null {
    return this.#sessions.get(brokerId)?.shutdownReports ?? null
  }

  metadataOffset(brokerId: BrokerId): Offset {
    return this.#sessions.get(brokerId)?.metadataOffset ?? -1
  }

  /**
   * Returns the metadata offset that all other brokers must apply before this one may shut down. It
   * is the `offset` passed in the session's first call, so that later writes do not delay the
   * shutdown.
   */
  shutdownOffset(brokerId: BrokerId, offset: Offset): Offset {
    const session = this.#sessions.get(brokerId)
    if (session === undefined) return offset
    session.shutdownOffset ??= offset
    return session.shutdownOffset
  }

  /** Removes expired sessions and returns their broker IDs. */
  takeExpired(nowMs: number): BrokerId[] {
    const expired: BrokerId[] = []
    for (const [brokerId, session] of this.#sessions) {
      if (session.expiresAtMs > nowMs) continue
      expired.push(brokerId)
      this.#sessions.delete(brokerId)
    }
    return expired
  }

  /** The earliest session expiry after `afterMs`, or Infinity if there is none. */
  nextExpiryAfter(afterMs: number): number {
    let next = Infinity
    for (const { expiresAtMs } of this.#sessions.values())
      if (expiresAtMs > afterMs) next = Math.min(next, expiresAtMs)
    return next
  }

  /** Renews all sessions after the controller stalled and could not read heartbeats. */
  renewAll(nowMs: number): void {
    for (const session of this.#sessions.values())
      session.expiresAtMs = nowMs + this.#sessionTimeoutMs
  }
}
