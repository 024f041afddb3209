/**
 * Limits password guessing. Behind a proxy all clients share one address, so only failures under
 * the same user name can cause a login to be rejected. Other failures can at most delay it.
 */
import { createHash } from 'node:crypto'
import { HttpError } from './http-error.ts'

/** The number of failed logins that a client may make before exponential backoff starts. */
const freeFailures = 5
const backoffMsMax = 30_000
const failuresExpireMs = 15 * 60_000
const sprayingDelayMs = 1000
const entriesMax = 10_000

export interface LoginSource {
  readonly address: string
  /** The client according to forwarding headers, which can be forged. */
  readonly forwardedFor: string
}

interface LoginAttempt {
  /** How long to wait before checking the password. */
  readonly delayMs: number
  succeeded(): void
}

/** Hashing bounds the size of keys that the client chooses. */
const hashThrottleKey = (...parts: readonly string[]): string =>
  createHash('sha256').update(JSON.stringify(parts)).digest('base64')

/** Evicts the least recently written entry of a full map. */
function setBounded<T>(map: Map<string, T>, key: string, value: T): void {
  map.delete(key)
  map.set(key, value)
  const [oldest = ''] = map.keys()
  if (map.size > entriesMax) map.delete(oldest)
}

/** One token bucket per key, stored as the time at which it is full again. */
class TokenBuckets {
  readonly #fullAtMs = new Map<string, number>()
  readonly #capacity: number
  readonly #refillMs: number

  constructor(capacity: number, refillMs: number) {
    this.#capacity = capacity
    this.#refillMs = refillMs
  }

  /** Returns the time until a token is available. */
  waitMs(key: string, nowMs: number): number {
    const missingMs = (this.#fullAtMs.get(key) ?? nowMs) - nowMs
    return Math.max(0, missingMs - (this.#capacity - 1) * this.#refillMs)
  }

  take(key: string, nowMs: number): void {
    const fullAtMs = Math.max(nowMs, this.#fullAtMs.get(key) ?? nowMs) + this.#refillMs
    setBounded(this.#fullAtMs, key, Math.min(fullAtMs, nowMs + this.#capacity * this.#refillMs))
  }

  refund(key: string): void {
    const fullAtMs = this.#fullAtMs.get(key)
    if (fullAtMs !== undefined) this.#fullAtMs.set(key, fullAtMs - this.#refillMs)
  }
}

export class LoginThrottle {
  readonly #byClient = new Map<string, { readonly count: number; readonly lastMs: number }>()
  /**
   * Limits failures per user name and peer address, so that forging forwarding headers does not
   * evade the backoff. A single client in backoff retries too slowly to empty this bucket.
   */
  readonly #byUser = new TokenBuckets(30, 10_000)
  /** Detects password spraying: a few guesses each for many user names from one address. */
  readonly #byAddress = new TokenBuckets(100, 10_000)

  /**
   * Counts the attempt as failed until it succeeds, so that concurrent attempts are limited too.
   * @throws HttpError with status 429
   */
  startAttempt(user: string, { address, forwardedFor }: LoginSource, nowMs: number): LoginAttempt {
    const userKey = hashThrottleKey(user, address)
    const clientKey = hashThrottleKey(userKey, forwardedFor)
    const previous = this.#byClient.get(clientKey)
    const isRecent = previous !== undefined && nowMs - previous.lastMs < failuresExpireMs
    const { count, lastMs } = isRecent ? previous : { count: 0, lastMs: nowMs }
    const backoffMs = Math.min(backoffMsMax, 1000 * 2 ** (count - freeFailures))
    const waitMs = Math.max(
      count < freeFailures ? 0 : lastMs + backoffMs - nowMs,
      this.#byUser.waitMs(userKey, nowMs),
    )
    if (waitMs > 0) {
      const seconds = Math.ceil(waitMs / 1000)
      throw new HttpError(429, `Too many failed logins. Try again in ${seconds} s.`)
    }
    const delayMs = this.#byAddress.waitMs(address, nowMs) > 0 ? sprayingDelayMs : 0
    setBounded(this.#byClient, clientKey, { count: count + 1, lastMs: nowMs })
    this.#byUser.take(userKey, nowMs)
    this.#byAddress.take(address, nowMs)
    return {
      delayMs,
      succeeded: () => {
        this.#byClient.delete(clientKey)
        this.#byUser.refund(userKey)
        // A delayed attempt found the address's bucket empty, so it has no token to refund.
        if (delayMs === 0) this.#byAddress.refund(address)
      },
    }
  }
}
