import { lookup } from 'node:dns/promises'
import { isIP } from 'node:net'
import type { Clock } from '@trimaran/common'

/**
 * A DNS lookup occupies a thread of the pool that disk I/O also uses. The next lookup of the same
 * name is therefore delayed by the duration of the previous one, within these bounds.
 */
const backoffMinMs = 100
const backoffMaxMs = 5_000

export type LookUp = (host: string) => Promise<readonly string[]>

/** IPv4 first, because every machine supports it. */
const systemLookUp: LookUp = async host => {
  const found = await lookup(host, { all: true })
  return found.toSorted((a, b) => a.family - b.family).map(({ address }) => address)
}

interface CacheEntry {
  addresses: readonly string[]
  /** Why the last lookup failed; null if it succeeded. */
  failure: string | null
  isPending: boolean
  hasResult: boolean
  nextMs: number
}

/**
 * Caches the addresses of peer host names. Nothing waits for DNS: a connection attempt uses the
 * cached addresses and starts a lookup for the next attempt. A failed lookup keeps the cached
 * addresses, so the cluster survives a DNS outage.
 */
export class DnsCache {
  readonly #clock: Clock
  readonly #onChange: (host: string) => void
  readonly #lookUp: LookUp
  readonly #names = new Map<string, CacheEntry>()

  constructor(clock: Clock, changed: (host: string) => void, lookUp: LookUp = systemLookUp) {
    this.#clock = clock
    this.#onChange = changed
    this.#lookUp = lookUp
  }

  addressesOf(host: string): readonly string[] {
    return isLiteral(host) ? [host] : (this.#names.get(host)?.addresses ?? [])
  }

  isFirstLookupPending(host: string): boolean {
    return this.#names.get(host)?.hasResult === false
  }

  /** Describes why the name cannot be resolved; null if its last lookup succeeded. */
  describeLookupFailure(host: string): string | null {
    if (this.isFirstLookupPending(host)) return `the DNS lookup of ${host} has not finished yet`
    const failure = this.#names.get(host)?.failure ?? null
    return failure === null ? null : `the name ${host} does not resolve (${failure})`
  }

  /** Starts a lookup, unless one for this name is in progress or has just finished. */
  refresh(host: string): void {
    if (isLiteral(host)) return
    const entry = this.#names.get(host) ?? {
      addresses: [],
      failure: null,
      isPending: false,
      hasResult: false,
      nextMs: -Infinity,
    }
    this.#names.set(host, entry)
    const startMs = this.#clock.monotonicMs()
    if (entry.isPending || startMs < entry.nextMs) return
    entry.isPending = true
    const onLookupDone = (failure: string | null): void => {
      const nowMs = this.#clock.monotonicMs()
      entry.nextMs = nowMs + Math.min(Math.max(nowMs - startMs, backoffMinMs), backoffMaxMs)
      entry.failure = failure
      entry.isPending = false
      entry.hasResult = true
    }
    this.#lookUp(host).then(
      found => {
        onLookupDone(null)
        const addresses = [...new Set(found)]
        const previous = entry.addresses
        // DNS servers rotate the order of addresses.
        if (
          addresses.length === previous.length &&
          addresses.every(each => previous.includes(each))
        )
          return
        entry.addresses = addresses
        this.#onChange(host)
      },
      (error: unknown) => onLookupDone((error as NodeJS.ErrnoException).code ?? String(error)),
    )
  }
}

const isLiteral = (host: string): boolean => host === '' || isIP(host) !== 0
