import { setTimeout as sleep } from 'node:timers/promises'
import type { HostPort } from '@trimaran/common'
import type { EnsembleAddress } from '@trimaran/config/zookeeper'
import { DnsCache } from '@trimaran/runtime/host-names'
import { isLoopback } from '@trimaran/runtime/addresses'
import { systemClock } from '@trimaran/runtime/clock'
import { decodeRoster, encodeRoster, type Roster } from './roster.ts'
import { type FailureKind, ZookeeperFailure, ZookeeperSession } from './zookeeper-session.ts'

/** Why ZooKeeper could not be used. */
export interface Unavailability {
  readonly reason: string
  /**
   * `absent`: there is no sign of a ZooKeeper. `expected`: it may be starting. `present`: it
   * responds with an error or unreadable data. `denied`: it requires authentication or TLS.
   */
  readonly zookeeper: 'absent' | 'expected' | 'present' | 'denied'
}

/** Other brokers may depend on a running ZooKeeper, even if this broker cannot use it. */
const isRunning = (zookeeper: Unavailability['zookeeper']): boolean =>
  zookeeper === 'present' || zookeeper === 'denied'

const stateByFailure: Readonly<Record<FailureKind, Unavailability['zookeeper']>> = {
  foreign: 'absent',
  unreachable: 'expected',
  closed: 'expected',
  timeout: 'expected',
  failed: 'present',
  denied: 'denied',
}

export type UpdateResult<T> = { readonly step: T } | { readonly unavailable: Unavailability }

/** How long the first connection waits for DNS. Later ones use the cached addresses. */
const lookupTimeoutMs = 1_000
const lookUpPollMs = 10

/** The servers in `zookeeper.connect`, and this cluster's single znode. Nothing else is written. */
export class Ensemble {
  readonly path: string
  readonly #address: EnsembleAddress
  readonly #names = new DnsCache(systemClock, () => {})
  #session: ZookeeperSession | null = null

  constructor(address: EnsembleAddress) {
    this.#address = address
    this.path = `${address.chroot}/trimaran`
  }

  /**
   * Reads the roster (the list of the cluster's brokers) from the znode and writes back the result
   * of `decide`, until `decide` has nothing more to write.
   */
  async updateRoster<T extends { readonly write?: Roster }>(
    decide: (roster: Roster) => T,
  ): Promise<UpdateResult<T>> {
    const session = this.#session ?? (await this.#connect())
    if (!(session instanceof ZookeeperSession)) return { unavailable: session }
    this.#session = session
    try {
      for (;;) {
        const found = await session.read(this.path)
        const roster = decodeRoster(found?.data ?? '')
        if (roster === null) {
          const reason = `the znode ${this.path} cannot be read by this version of Trimaran`
          return { unavailable: { reason, zookeeper: 'present' } }
        }
        const step = decide(roster)
        if (step.write === undefined) return { step }
        if (found === null) await session.create(this.path, encodeRoster(step.write))
        else await session.replace(this.path, encodeRoster(step.write), found.version)
      }
    } catch (error) {
      if (!(error instanceof ZookeeperFailure)) throw error
      this.#session = null
      return { unavailable: { reason: error.message, zookeeper: stateByFailure[error.kind] } }
    }
  }

  /** Returns how many Apache Kafka brokers are registered here; 0 if unknown. */
  async countKafkaBrokers(): Promise<number> {
    const path = `${this.#address.chroot}/brokers/ids`
    return (await this.#session?.countChildren(path).catch(() => 0)) ?? 0
  }

  /** Returns true if any of the servers is a running ZooKeeper. */
  async isReachable(): Promise<boolean> {
    const result = await this.updateRoster(() => ({}))
    this.#session?.close()
    this.#session = null
    return 'step' in result || isRunning(result.unavailable.zookeeper)
  }

  /** Connects to all servers concurrently, so that those that are down cause no delay. */
  async #connect(): Promise<ZookeeperSession | Unavailability> {
    const { servers } = this.#address
    await this.#lookUp(servers)
    const reasons = servers.flatMap(({ host }) => this.#names.describeLookupFailure(host) ?? [])
    let isExpected = false
    let isRejected = false
    const attempts = servers.flatMap(({ host, port }) =>
      this.#names.addressesOf(host).map(address =>
        ZookeeperSession.open({ host: address, port }).catch((failure: ZookeeperFailure) => {
          const { kind, message } = failure
          reasons.push(`${host}:${port}: ${message}`)
          // A failed connection suggests a ZooKeeper that is still starting, except on loopback:
          // Kafka's sample configurations name localhost whether or not a ZooKeeper runs there.
          isExpected ||= kind === 'closed' || (kind === 'unreachable' && !isLoopback(address))
          isRejected ||= kind === 'closed' || kind === 'foreign'
          throw failure
        }),
      ),
    )
    const first = await Promise.any(attempts).catch(() => null)
    const closeOther = (session: ZookeeperSession): void => {
      if (session !== first) session.close()
    }
    for (const attempt of attempts) attempt.then(closeOther, () => {})
    const reason = [...new Set(reasons)].toSorted().join('; ')
    // A TLS port responds to plaintext with an alert, or closes the connection.
    if (first === null && isRejected && this.#address.usesTls === true)
      return { reason: `it is configured for TLS; ${reason}`, zookeeper: 'denied' }
    return first ?? { reason, zookeeper: isExpected ? 'expected' : 'absent' }
  }

  async #lookUp(servers: readonly HostPort[]): Promise<void> {
    for (const { host } of servers) this.#names.refresh(host)
    const untilMs = performance.now() + lookupTimeoutMs
    const isPending = (): boolean =>
      servers.some(({ host }) => this.#names.isFirstLookupPending(host))
    while (isPending() && performance.now() < untilMs) await sleep(lookUpPollMs)
  }
}
