import { type BrokerEpoch, type BrokerId, type Offset, partitionKey } from '@trimaran/common'
import type { ControllerRequests, DiskStall, TopicPartitions } from '@trimaran/metadata'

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
  /** Only for a broker of 0.7.0: the incomplete followers that it reported, by partition key. */
  handoverReports?: ReadonlyMap<string, readonly BrokerId[]> | undefined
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

  reportHandovers({ brokerId, handoverReports }: ControllerRequests['heartbeat']['request']): void {
    const session = this.#sessions.get(brokerId)
    if (session === undefined || !handoverReports) return
    session.handoverReports = new Map(
      handoverReports.map(each => [partitionKey(each.topicId, each.partition), each.followers]),
    )
  }

  handoverReportsOf(brokerId: BrokerId): Session['handoverReports'] {
    return this.#sessions.get(brokerId)?.handoverReports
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
