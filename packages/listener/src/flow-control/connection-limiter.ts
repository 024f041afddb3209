import type { Socket } from 'node:net'
import { type LogEvent, TokenBucket, TokenBuckets } from '@trimaran/common'
import { normalizeIpAddress } from '@trimaran/runtime/addresses'
import type { ConnectionRules, ConnectionLimit } from '@trimaran/config/connection-rules'

const noLimit: ConnectionLimit = { count: Infinity, perSecond: Infinity }
export const unlimitedRules: ConnectionRules = {
  broker: noLimit,
  forListener: () => noLimit,
  defaultPerIp: noLimit,
  countByIp: new Map(),
  rateByIp: new Map(),
  protectedListener: '',
  burstSeconds: 1,
}

/**
 * How many connections the inter-broker listener may have beyond `max.connections`; enough for a
 * few admin tools.
 */
export const protectedListenerExtraConnections = 16
/**
 * Maximum connections waiting on a rate limit, equal to the listen backlog. Further ones are
 * closed.
 */
export const delayedConnectionsMax = 1024
/**
 * A connection over its IP address's rate is closed after a delay of at most this long, which slows
 * its client's retries.
 */
const closeDelayMaxMs = 1_000
/** How often waiting connections check for a changed rate limit. */
const rateCheckMs = 1_000
/** Rejected connections are logged as one count per interval. */
const rejectionLogIntervalMs = 10_000

/**
 * Applies connection limits to each accepted socket before anything is read from it. A connection
 * over a count limit is closed immediately, one over its IP address's rate is closed after a delay,
 * and one over the broker or listener rate waits.
 */
export class ConnectionLimiter {
  rejectedCount = 0
  delayedCount = 0
  readonly #rules: () => ConnectionRules
  readonly #nowMs: () => number
  readonly #logEvent: LogEvent
  #count = 0
  readonly #countByIp = new Map<string, number>()
  readonly #countByListener = new Map<string, number>()
  readonly #ipBuckets = new TokenBuckets()
  /** By listener name. The broker-wide bucket has the empty name. */
  readonly #buckets = new Map<string, TokenBucket>()
  /** By listener, oldest first. */
  readonly #waiting = new Map<string, Map<Socket, () => void>>()
  /** The connections that wait to be served or to be closed. */
  readonly #delayed = new Set<Socket>()
  #timer: NodeJS.Timeout | undefined
  #loggedCount = 0
  #loggedMs = -Infinity

  constructor(rules: () => ConnectionRules, nowMs: () => number, logEvent: LogEvent) {
    this.#rules = rules
    this.#nowMs = nowMs
    this.#logEvent = logEvent
  }

  /** Calls `serve` now or later, or closes the socket. */
  accept(socket: Socket, listenerName: string, serve: () => void): void {
    const rules = this.#rules()
    const ip = normalizeIpAddress(socket.remoteAddress ?? '')
    // `close` follows every error.
    socket.on('error', () => {})
    const exceededLimit = this.#exceededCountLimit(rules, listenerName, ip)
    if (exceededLimit !== null) return this.#reject(socket, ip, exceededLimit)
    const rateDelayMs = this.#acquireIpRate(rules, ip)
    if (rateDelayMs > 0) return this.#reject(socket, ip, 'connection_creation_rate', rateDelayMs)
    const mustWait = this.#waiting.has(listenerName) || this.#acquireRate(rules, listenerName) > 0
    if (mustWait && this.#delayed.size >= delayedConnectionsMax)
      return this.#reject(socket, ip, 'max.connection.creation.rate')
    this.#adjustCounts(listenerName, ip, 1)
    socket.once('close', () => this.#adjustCounts(listenerName, ip, -1))
    return mustWait ? this.#wait(socket, listenerName, serve) : serve()
  }

  close(): void {
    clearTimeout(this.#timer)
    this.#waiting.clear()
    for (const socket of this.#delayed) socket.destroy()
  }

  /** Returns the config key of the count limit that has been reached, or null. */
  #exceededCountLimit(rules: ConnectionRules, listenerName: string, ip: string): string | null {
    const extraCount =
      listenerName === rules.protectedListener ? protectedListenerExtraConnections : 0
    if (this.#count >= rules.broker.count + extraCount) return 'max.connections'
    if ((this.#countByListener.get(listenerName) ?? 0) >= rules.forListener(listenerName).count)
      return `listener.name.${listenerName.toLowerCase()}.max.connections`
    const override = rules.countByIp.get(ip)
    if ((this.#countByIp.get(ip) ?? 0) < (override ?? rules.defaultPerIp.count)) return null
    return override === undefined ? 'max.connections.per.ip' : 'max.connections.per.ip.overrides'
  }

  #adjustCounts(listenerName: string, ip: string, delta: number): void {
    this.#count += delta
    addCount(this.#countByListener, listenerName, delta)
    addCount(this.#countByIp, ip, delta)
  }

  /**
   * Returns how long until the address is within its rate. If that is 0, the connection has been
   * counted.
   */
  #acquireIpRate({ rateByIp, defaultPerIp, burstSeconds }: ConnectionRules, ip: string): number {
    const perSecond = rateByIp.get(ip) ?? defaultPerIp.perSecond
    if (perSecond === Infinity) return 0
    const nowMs = this.#nowMs()
    const burst = perSecond * burstSeconds
    const createBucket = (): TokenBucket => new TokenBucket(perSecond, burst, nowMs)
    const bucket = this.#ipBuckets.get(ip, rateByIp.has(ip) ? ip : '', nowMs, createBucket)
    bucket.setRate(perSecond, burst, nowMs)
    const waitMs = bucket.waitMs(nowMs, 1)
    if (waitMs === 0) bucket.take(1, nowMs)
    return waitMs
  }

  /**
   * Returns how long the listener's next connection must wait. If that is 0, the connection has
   * been counted.
   */
  #acquireRate(rules: ConnectionRules, listenerName: string): number {
    const nowMs = this.#nowMs()
    const rates = [
      ['', listenerName === rules.protectedListener ? Infinity : rules.broker.perSecond],
      [listenerName, rules.forListener(listenerName).perSecond],
    ] as const
    const buckets = rates
      .filter(([, perSecond]) => perSecond !== Infinity)
      .map(([name, perSecond]) => {
        const burst = perSecond * rules.burstSeconds
        const bucket = this.#buckets.get(name) ?? new TokenBucket(perSecond, burst, nowMs)
        this.#buckets.set(name, bucket)
        bucket.setRate(perSecond, burst, nowMs)
        return bucket
      })
    const waitMs = Math.max(0, ...buckets.map(bucket => bucket.waitMs(nowMs, 1)))
    if (waitMs === 0) for (const bucket of buckets) bucket.take(1, nowMs)
    return waitMs
  }

  #wait(socket: Socket, listenerName: string, serve: () => void): void {
    this.delayedCount++
    const queue = this.#waiting.get(listenerName) ?? new Map<Socket, () => void>()
    this.#waiting.set(listenerName, queue)
    // A paused socket emits `end` only if its client has sent nothing.
    const destroy = (): void => void socket.destroy()
    socket.once('end', destroy).once('close', () => queue.delete(socket))
    this.#trackDelayed(socket)
    queue.set(socket, () => {
      this.#delayed.delete(socket.off('end', destroy))
      serve()
    })
    if (queue.size === 1) this.#serveWaiting()
  }

  #serveWaiting(): void {
    clearTimeout(this.#timer)
    const rules = this.#rules()
    let nextMs = rateCheckMs
    for (const [listenerName, queue] of Array.from(this.#waiting)) {
      const before = queue.size
      for (const [socket, serve] of queue) {
        const waitMs = socket.destroyed ? 0 : this.#acquireRate(rules, listenerName)
        if (waitMs > 0) {
          nextMs = Math.min(nextMs, waitMs)
          break
        }
        queue.delete(socket)
        if (!socket.destroyed) serve()
      }
      // Round-robin between listeners, so that each gets a share of the broker-wide rate.
      if (queue.size < before || queue.size === 0) this.#waiting.delete(listenerName)
      if (queue.size > 0) this.#waiting.set(listenerName, queue)
    }
    if (this.#waiting.size > 0) this.#timer = setTimeout(() => this.#serveWaiting(), nextMs)
  }

  #trackDelayed(socket: Socket): void {
    this.#delayed.add(socket)
    socket.once('close', () => this.#delayed.delete(socket))
  }

  #reject(socket: Socket, ip: string, limit: string, afterMs = 0): void {
    // Delayed closes use at most half of the wait slots, so that one address cannot crowd out the
    // others.
    if (afterMs === 0 || this.#delayed.size >= delayedConnectionsMax / 2) socket.destroy()
    else {
      this.#trackDelayed(socket)
      setTimeout(() => socket.destroy(), Math.min(afterMs, closeDelayMaxMs)).unref()
    }
    this.rejectedCount++
    const nowMs = this.#nowMs()
    if (nowMs - this.#loggedMs < rejectionLogIntervalMs) return
    const refused = this.rejectedCount - this.#loggedCount
    this.#logEvent('warn', 'too many connections', { ip, limit, refused, open: this.#count })
    this.#loggedMs = nowMs
    this.#loggedCount = this.rejectedCount
  }
}

function addCount(counts: Map<string, number>, key: string, delta: number): void {
  const count = (counts.get(key) ?? 0) + delta
  if (count === 0) counts.delete(key)
  else counts.set(key, count)
}
