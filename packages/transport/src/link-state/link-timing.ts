/**
 * The timeouts of inter-node links, derived from the settings and the measured round-trip time.
 * docs/internals/failure-detection.md lists them for operators.
 */
import type { Settings } from '@trimaran/metadata'

/** Null until the round-trip time has been measured. */
type RoundTripMs = number | null

/** A longer round trip indicates a pause or an outage, so it does not extend the timeouts. */
const roundTripMaxMs = 1_000
const roundTrips = (count: number, roundTripMs: RoundTripMs): number =>
  Math.round(count * Math.min(roundTripMs ?? 0, roundTripMaxMs))

export const pingIntervalMs = 1_000
/** A single interval without a message can be due to a pause of this process. */
export const unresponsiveAfterMs = 2 * pingIntervalMs
export const redialBackoff = {
  minMs: 20,
  maxMs: 200,
  /** The peer belongs to another cluster, has another id, or is connected to another process. */
  rejectedMs: 500,
  /**
   * The peer's release is too old. It accepts each link before this node can see that, and reports
   * the rejection only if it has had no link for several seconds.
   */
  olderReleaseMs: 15_000,
  /** The peer is a cluster member to which nothing was sent for `idleAfterMs`. */
  idleMs: 1_000,
  idleAfterMs: 10_000,
} as const

/**
 * A dial is repeated after this long, to find a peer soon after an outage. A secured link takes up
 * to ten round trips to establish.
 */
export const dialTimeoutMs = (roundTripMs: RoundTripMs): number =>
  1_000 + roundTrips(10, roundTripMs)

/**
 * How long an accepted stream waits for the second stream of its link, and then for the Hello. It
 * covers two retransmissions of a SYN.
 */
export const helloTimeoutMs = 4_000

/** The limit for establishing a link whose round-trip time is not yet known. */
export const setupTimeoutMs = roundTrips(10, roundTripMaxMs)

/**
 * A peer is reported as down if its link broke and a redial gets no response within this time
 * (decision 15 in docs/internals/decisions.md). The first response takes three round trips.
 */
export const peerDownTimeoutMs = (roundTripMs: RoundTripMs): number =>
  200 + roundTrips(4, roundTripMs)

/** The timeouts that also depend on settings. */
export class LinkTiming {
  readonly #sessionTimeoutMs: number
  readonly #suspicionMinMs: number

  constructor(settings: Settings) {
    this.#sessionTimeoutMs = settings.number('broker.session.timeout.ms')
    this.#suspicionMinMs = settings.number('silence.detection.min.timeout.ms')
  }

  /**
   * A link that delivers nothing for this long is replaced. TCP's retransmission backoff can double
   * an outage, so the replacement must happen well within the session timeout. It fences no node,
   * so a long session timeout is no reason to delay it.
   */
  keepaliveTimeoutMs(roundTripMs: RoundTripMs): number {
    const timeoutMs = Math.min(this.#sessionTimeoutMs / 2, 4 * pingIntervalMs)
    return Math.max(timeoutMs, 2 * pingIntervalMs, roundTrips(10, roundTripMs))
  }

  /**
   * The shortest silence after which a peer is suspected. TCP's retransmission timeout grows with
   * the round-trip time. Rounding down keeps scheduling noise out of the result.
   */
  suspicionTimeoutMs(roundTripMs: RoundTripMs): number {
    return this.#suspicionMinMs + 100 * Math.floor(roundTrips(4, roundTripMs) / 100)
  }
}
