import { lookup } from 'node:dns/promises'
import { isIP } from 'node:net'
import type { Clock } from '@trimaran/common'

/**
 * A look-up occupies a thread of the pool that the disk uses too. So the next one for the same name waits as long as the
 * last one took, within these bounds.
 */
const pauseMinMs = 100
const pauseMaxMs = 5_000

export type LookUp = (host: string) => Promise<readonly string[]>

/** IPv4 comes first, since every machine has it. */
const systemLookUp: LookUp = async host => {
  const found = await lookup(host, { all: true })
  return found.toSorted((a, b) => a.family - b.family).map(({ address }) => address)
}

interface Name {
  addresses: readonly string[]
  /** Why the last look-up failed; null if it did not. */
  failure: string | null
  isPending: boolean
  hasAnswer: boolean
  nextMs: number
}

/**
 * The last known addresses of the peers' names. Nothing waits for a name server: a dial takes what is known, and begins a
 * look-up for the next dial. A failed look-up keeps the addresses, so a cluster outlives its name server.
 */
export class HostNames {
  readonly #clock: Clock
  readonly #changed: (host: string) => void
  readonly #lookUp: LookUp
  readonly #names = new Map<string, Name>()

  constructor(clock: Clock, changed: (host: string) => void, lookUp: LookUp = systemLookUp) {
    this.#clock = clock
    this.#changed = changed
    this.#lookUp = lookUp
  }

  addressesOf(host: string): readonly string[] {
    return isLiteral(host) ? [host] : (this.#names.get(host)?.addresses ?? [])
  }

  isFirstPending(host: string): boolean {
    return this.#names.get(host)?.hasAnswer === false
  }

  /** Returns what is wrong with the name; null if its last look-up has found addresses. */
  troubleOf(host: string): string | null {
    if (this.isFirstPending(host)) return `the name server has not answered for ${host} yet`
    const failure = this.#names.get(host)?.failure ?? null
    return failure === null ? null : `the name ${host} does not resolve (${failure})`
  }

  /** Begins a look-up, unless one for this name is under way or has just ended. */
  refresh(host: string): void {
    if (isLiteral(host)) return
    const name = this.#names.get(host) ?? {
      addresses: [],
      failure: null,
      isPending: false,
      hasAnswer: false,
      nextMs: -Infinity,
    }
    this.#names.set(host, name)
    const startMs = this.#clock.monotonicMs()
    if (name.isPending || startMs < name.nextMs) return
    name.isPending = true
    const ended = (failure: string | null): void => {
      const nowMs = this.#clock.monotonicMs()
      name.nextMs = nowMs + Math.min(Math.max(nowMs - startMs, pauseMinMs), pauseMaxMs)
      name.failure = failure
      name.isPending = false
      name.hasAnswer = true
    }
    this.#lookUp(host).then(
      found => {
        ended(null)
        const addresses = [...new Set(found)]
        const known = name.addresses
        // Name servers rotate their answers.
        if (addresses.length === known.length && addresses.every(each => known.includes(each)))
          return
        name.addresses = addresses
        this.#changed(host)
      },
      (error: unknown) => ended((error as NodeJS.ErrnoException).code ?? String(error)),
    )
  }
}

const isLiteral = (host: string): boolean => host === '' || isIP(host) !== 0
