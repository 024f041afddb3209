import type { BrokerEpoch, BrokerId, Offset } from '@trimaran/common'
import type { DiskStall } from '@trimaran/metadata'

interface Session {
  readonly epoch: BrokerEpoch
  endsMs: number
  /** False if the session was granted to a broker that this controller has not heard yet. */
  wasHeard: boolean
  /** The end of the metadata that the broker has applied, as of its last heartbeat; -1 before the first. */
  metadataOffset: Offset
  /**
   * The broker may stop when all others have applied the metadata below this offset; null if it does not want to stop.
   */
  shutdownOffset: Offset | null
  diskStall?: DiskStall | null
}

/**
 * The sessions of brokers, by their heartbeats. They are never in the log: a new controller begins without them and
 * gives every unfenced broker a full session. There is at most one per registered broker, so the image bounds them.
 */
export class BrokerSessions {
  readonly #sessions = new Map<BrokerId, Session>()
  readonly #sessionTimeoutMs: number

  constructor(sessionTimeoutMs: number) {
    this.#sessionTimeoutMs = sessionTimeoutMs
  }

  touch(brokerId: BrokerId, epoch: BrokerEpoch, nowMs: number, metadataOffset?: Offset): void {
    const endsMs = nowMs + this.#sessionTimeoutMs
    const session = this.#sessions.get(brokerId)
    if (session === undefined || session.epoch !== epoch) {
      const fresh = { epoch, endsMs, wasHeard: true, shutdownOffset: null }
      this.#sessions.set(brokerId, { ...fresh, metadataOffset: metadataOffset ?? -1 })
      return
    }
    session.endsMs = endsMs
    session.wasHeard = true
    session.metadataOffset = Math.max(session.metadataOffset, metadataOffset ?? -1)
  }

  /** A new controller grants a full session to every broker that its predecessor counted on. */
  grant(brokerId: BrokerId, epoch: BrokerEpoch, nowMs: number): void {
    const endsMs = nowMs + this.#sessionTimeoutMs
    const granted = { epoch, endsMs, wasHeard: false, metadataOffset: -1, shutdownOffset: null }
    this.#sessions.set(brokerId, granted)
  }

  end(brokerId: BrokerId): void {
    this.#sessions.delete(brokerId)
  }

  /**
   * True if the broker was heard in this epoch and its session lasts. A session that was merely granted says nothing.
   */
  isAlive(brokerId: BrokerId, epoch: BrokerEpoch, nowMs: number): boolean {
    const session = this.#sessions.get(brokerId)
    return session?.epoch === epoch && session.wasHeard && session.endsMs > nowMs
  }

  wasHeard(brokerId: BrokerId, epoch: BrokerEpoch | undefined): boolean {
    const session = this.#sessions.get(brokerId)
    return session !== undefined && session.epoch === epoch && session.wasHeard
  }

  reportDiskStall(brokerId: BrokerId, stall: DiskStall | null): void {
    const session = this.#sessions.get(brokerId)
    if (session !== undefined) session.diskStall = stall
  }

  diskStallOf(brokerId: BrokerId): DiskStall | null {
    return this.#sessions.get(brokerId)?.diskStall ?? null
  }

  metadataOffset(brokerId: BrokerId): Offset {
    return this.#sessions.get(brokerId)?.metadataOffset ?? -1
  }

  /** Remembers `offset` at the first call of a session, and returns that same offset from then on. */
  shutdownOffset(brokerId: BrokerId, offset: Offset): Offset {
    const session = this.#sessions.get(brokerId)
    if (session === undefined) return offset
    session.shutdownOffset ??= offset
    return session.shutdownOffset
  }

  /** Removes the sessions that have ended, and returns their brokers. */
  takeExpired(nowMs: number): BrokerId[] {
    const expired: BrokerId[] = []
    for (const [brokerId, session] of this.#sessions) {
      if (session.endsMs > nowMs) continue
      expired.push(brokerId)
      this.#sessions.delete(brokerId)
    }
    return expired
  }

  /** The time at which the next session ends, or Infinity if there is no session. */
  get nextEndMs(): number {
    let next = Infinity
    for (const session of this.#sessions.values()) next = Math.min(next, session.endsMs)
    return next
  }

  /** Gives every broker a full session after the controller itself stood still and could not read their heartbeats. */
  restartAll(nowMs: number): void {
    for (const session of this.#sessions.values()) session.endsMs = nowMs + this.#sessionTimeoutMs
  }
}
