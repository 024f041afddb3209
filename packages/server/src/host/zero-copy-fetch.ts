import { fstat } from 'node:fs'
import { type DescriptorRange, type LogEvent, must } from '@trimaran/common'
import { bean, type MetricsRegistry } from '@trimaran/common/metrics'
import { canUsePrivateApi } from '@trimaran/common/private-apis'
import type { SendRegions } from '@trimaran/listener/listener-context'
import type { VerificationRange, ZeroCopyPort } from '@trimaran/log'
import type { Settings } from '@trimaran/metadata'
import { memoryBudgets } from '@trimaran/runtime/memory-budgets'
import type { CachedFiles, RangeVerifier, ResponseSender, SystemCalls } from '@trimaran/zero-copy'

export const supportsSystemCalls = (): boolean =>
  process.platform === 'linux' &&
  ['x64', 'arm64'].includes(process.arch) &&
  canUsePrivateApi('socket-descriptor')

/** Connects a node's logs and listener to the zero-copy package, which it loads on first use. */
export class ZeroCopyFetch implements ZeroCopyPort {
  readonly verifyIntervalMs: number
  cachedFiles: CachedFiles | undefined
  readonly #logEvent: LogEvent
  readonly #threadCountMax: number
  /**
   * Whether `sendfile` can be used. Null until the first large fetch loads the zero-copy package.
   */
  #isAvailable: boolean | Promise<boolean> | null
  #sender: ResponseSender | null = null
  /**
   * The threads that verify checksums before a range is sent. There is one per log directory,
   * because a read from a hung disk blocks its thread.
   */
  readonly #verifiers = new Map<string, RangeVerifier>()
  #createVerifier: (() => RangeVerifier) | null = null
  #calls: SystemCalls | null = null

  constructor(settings: Settings, logEvent: LogEvent) {
    this.verifyIntervalMs = settings.number('zero.copy.verify.interval.ms')
    this.#logEvent = logEvent
    this.#threadCountMax = memoryBudgets(settings).threadCount
    this.#isAvailable = supportsSystemCalls() && settings.boolean('zero.copy.enable') ? null : false
  }

  get isEnabled(): boolean {
    return this.#isAvailable !== false
  }

  isAvailable(): boolean | Promise<boolean> {
    return (this.#isAvailable ??= this.#load())
  }

  readCached(range: DescriptorRange): Uint8Array | null {
    return this.#calls?.readCached(range) ?? null
  }

  modifiedAtMs({ fd }: DescriptorRange): Promise<number | null> {
    return new Promise(resolve =>
      fstat(fd, (error, stats) => resolve(error ? null : stats.mtimeMs)),
    )
  }

  async verify(range: VerificationRange, logDirectory: string): Promise<boolean> {
    if (!this.#verifiers.has(logDirectory) && this.#verifiers.size >= this.#threadCountMax)
      return false
    const verifier = this.#verifiers.get(logDirectory) ?? this.#createVerifier?.()
    if (verifier === undefined) return false
    this.#verifiers.set(logDirectory, verifier)
    return verifier.verify(range)
  }

  readonly sendRegions: SendRegions = (...args) =>
    must(this.#sender, 'a response has a file region, but sendfile is not loaded').send(...args)

  registerMetrics(registry: MetricsRegistry): void {
    const name = (metric: string, help: string) => bean('trimaran.log', 'ZeroCopy', metric, help)
    registry.gauge(
      name('Enabled', '0 if zero-copy fetch is disabled, is unsupported or failed to load, else 1'),
      () => Number(this.isEnabled),
    )
    registry.functionCounter(
      name('BytesOutPerSec', 'Record bytes sent to consumers with sendfile'),
      () => this.#sender?.sendfileBytes ?? 0,
    )
  }

  disable(): void {
    this.#isAvailable = false
    this.#createVerifier = null
    for (const verifier of this.#verifiers.values()) verifier.close()
  }

  async #load(): Promise<boolean> {
    const logEvent = this.#logEvent
    try {
      const loaded = await import('@trimaran/zero-copy')
      if (!this.isEnabled) return false
      const calls = (this.#calls = loaded.loadSystemCalls())
      const cachedFiles = (this.cachedFiles = new loaded.CachedFiles(calls))
      this.#sender = new loaded.ResponseSender({ calls, cachedFiles, logEvent })
      this.#createVerifier = () => new loaded.RangeVerifier(logEvent)
      this.#isAvailable = true
    } catch (err) {
      const hint = 'install optional dependencies, or set zero.copy.enable=false'
      logEvent('warn', 'zero-copy fetch is unavailable, copying records instead', { err, hint })
      this.#isAvailable = false
    }
    return this.#isAvailable
  }
}
