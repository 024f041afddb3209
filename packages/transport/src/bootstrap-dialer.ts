import type { Clock, HostPort, LogEvent } from '@trimaran/common'
import type { Dialer, DialEvents } from './dialer.ts'
import { formatHostPort } from './grpc-transport.ts'
import type { LinkHealth } from './link-health.ts'
import { isSameAddress } from './copy-detection/copy-guard.ts'

/** The interval between dials while no node is connected. */
const unlinkedIntervalMs = 500
/** The interval between dials while some node is connected, but another is unreachable. */
const linkedIntervalMs = 2_000

interface BootstrapDialerPorts {
  readonly clock: Clock
  readonly logEvent: LogEvent
  readonly health: LinkHealth
  readonly dialer: (failed: DialEvents['failed']) => Dialer
  readonly linkedAddresses: () => readonly HostPort[]
}

/**
 * Dials the bootstrap servers while no node is connected. It also dials them while a peer is
 * unreachable, because that peer may be a bootstrap server whose name now resolves to a new
 * address.
 */
export class BootstrapDialer {
  readonly #ports: BootstrapDialerPorts
  #targets: readonly { readonly server: HostPort; readonly dialer: Dialer }[] = []
  #cancelRound: (() => void) | null = null
  #wasLinked = false
  #loggedRejection: string | null = null

  constructor(ports: BootstrapDialerPorts) {
    this.#ports = ports
  }

  get servers(): readonly HostPort[] {
    return this.#targets.map(({ server }) => server)
  }

  /** Cancels all dials to the previous servers. */
  setServers(servers: readonly HostPort[]): void {
    this.#cancelRound?.()
    this.#cancelRound = null
    for (const { dialer } of this.#targets) dialer.stop()
    this.#targets = servers.map(server => ({
      server,
      dialer: this.#ports.dialer((reason, rejection) =>
        this.#onDialFailed(server, reason, rejection),
      ),
    }))
  }

  /** Dials the bootstrap servers if that is needed, and repeats until it no longer is. */
  dialIfNeeded(): void {
    if (this.#targets.length === 0) return
    const { clock, health, linkedAddresses } = this.#ports
    const linked = linkedAddresses()
    const isLinked = linked.length > 0
    const hasLostLastLink = this.#wasLinked && !isLinked
    if (this.#cancelRound !== null && !hasLostLastLink) return
    if (isLinked && health.unreachable().length === 0) return
    this.#wasLinked = isLinked
    this.#cancelRound?.()
    const intervalMs = isLinked ? linkedIntervalMs : unlinkedIntervalMs
    this.#cancelRound = clock.wakeAt(clock.monotonicMs() + intervalMs, () => {
      this.#cancelRound = null
      this.dialIfNeeded()
    })
    for (const { server, dialer } of this.#targets)
      if (!linked.some(address => isSameAddress(address, server))) dialer.dial(server)
  }

  /** Called when a host name resolves for the first time, or to different addresses. */
  onResolved(host: string): void {
    if (this.#cancelRound === null || this.#ports.linkedAddresses().length > 0) return
    for (const { server, dialer } of this.#targets) {
      if (server.host !== host) continue
      dialer.stop()
      dialer.dial(server)
    }
  }

  #onDialFailed({ host, port }: HostPort, reason: string, rejection: string | null): void {
    const { health, linkedAddresses, logEvent } = this.#ports
    const server = formatHostPort(host, port)
    if (linkedAddresses().length === 0) health.onDialFailed(null, server, reason)
    if (rejection === null || rejection === redundantLink || rejection === this.#loggedRejection)
      return
    // Behind a load balancer each dial may reach a different node, and their rejections would flood
    // the log.
    if (this.#wasLinked && this.#loggedRejection !== null) return
    this.#loggedRejection = rejection
    logEvent('warn', 'link refused', { server, reason: rejection })
  }
}

/** The reason for dropping a bootstrap link to a node that is already connected. */
export const redundantLink = 'the node is already connected'
