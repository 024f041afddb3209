import { once } from 'node:events'
import { connect } from 'node:net'
import { waitAtMost } from '@trimaran/common'
import { printable } from '@trimaran/common/printable'
import { HttpClient } from '@trimaran/security/http-client'
import { realClock } from '../../support/real-clock.ts'
import { formatValue } from '../../support/warnings.ts'
import { stripColors } from './recent-output.ts'
import type { Readiness } from './types.ts'

/** An expected text can span chunks of output, up to this length. */
const overlapLengthMax = 4096
const probeTimeoutMs = 10_000

/** Checks whether one instance of a command is ready. */
export class ReadinessProbe {
  readonly #ready: Readiness | undefined
  readonly #overlaps = new Map<string, string>()
  #hasPrinted = false

  constructor(ready: Readiness | undefined) {
    this.#ready = ready
  }

  observeOutput(stream: string, chunk: string): void {
    if (this.#hasPrinted || this.#ready === undefined || !('output' in this.#ready)) return
    const { output } = this.#ready
    const text = stripColors(`${this.#overlaps.get(stream) ?? ''}${chunk}`)
    this.#overlaps.set(stream, text.slice(-overlapLengthMax))
    this.#hasPrinted =
      typeof output === 'string'
        ? text.includes(output)
        : text.split(/\r?\n/).some(line => line.search(output) >= 0)
  }

  /** Resolves with the reason why the process is not ready, or with null if it is. */
  async findProblem(): Promise<string | null> {
    const ready = this.#ready
    if (ready === undefined) return null
    if (typeof ready === 'function') return probe('ready()', () => callFunction(ready))
    if ('port' in ready) return probe(`port ${ready.port}`, signal => dial(ready.port, signal))
    if ('url' in ready) return probe(ready.url, signal => request(ready.url, signal))
    return this.#hasPrinted ? null : `it has not printed ${formatValue(ready.output)}`
  }
}

async function probe(
  target: string,
  check: (signal: AbortSignal) => Promise<string | null>,
): Promise<string | null> {
  const controller = new AbortController()
  const checking = check(controller.signal).catch((error: unknown) => {
    const cause = ((error as Error | null)?.cause ?? error) as NodeJS.ErrnoException | null
    return `failed with ${cause?.code ?? String(cause)}`
  })
  const problem = await waitAtMost(realClock, probeTimeoutMs, checking)
  controller.abort()
  return problem === null ? null : printable(`${target} ${problem ?? 'timed out'}`)
}

async function callFunction(ready: () => unknown): Promise<string | null> {
  const result = await ready()
  return result ? null : `returned ${formatValue(result)}`
}

async function dial(port: number, signal: AbortSignal): Promise<null> {
  const socket = connect({ host: 'localhost', port, autoSelectFamily: true })
  await once(socket, 'connect', { signal }).finally(() => socket.destroy())
  return null
}

async function request(url: string, signal: AbortSignal): Promise<string | null> {
  // `probe` reports the timeout.
  const client = new HttpClient({ timeoutMs: 2 * probeTimeoutMs, isDirect: true })
  const status = await client.stream({ url, signal }, ({ statusCode = 0 }) => statusCode)
  return status < 400 ? null : `returned status ${status}`
}
