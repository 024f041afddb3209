import { stat } from 'node:fs/promises'
import { join, resolve } from 'node:path'
import { sleepFor } from '@trimaran/common'
import type { ScenarioChannel, Setup } from '../scenario.ts'
import type { Supervisor } from '../sweep/supervisor.ts'
import { realClock } from '../../support/real-clock.ts'
import { formatValue } from '../../support/warnings.ts'
import type { TcpProxy } from './tcp-proxy.ts'
import type { Dependencies, Outage, ProxyAddress, UsedDependency } from './types.ts'

const pollIntervalMs = 20

/** The dependencies of one run, in the test's process. The cluster decides when one fails. */
export class DeclaredDependencies implements Dependencies {
  readonly #setup: Setup
  readonly #supervisor: Supervisor
  readonly #proxies: TcpProxy[] = []
  readonly #directories: { readonly path: string; listWritten(): Promise<string[]> }[] = []
  #failing: Promise<void> = Promise.resolve()
  /** For each directory, lists the files written since a lock or a limit was set. */
  #laterWrites: (() => Promise<string[]>)[] = []
  #isClosed = false

  constructor(setup: Setup, supervisor: Supervisor) {
    this.#setup = setup
    this.#supervisor = supervisor
  }

  async proxy(address: string, name = address): Promise<ProxyAddress> {
    const { parseTarget, TcpProxy } = await import('./tcp-proxy.ts')
    const target = parseTarget(address)
    if (target === null)
      throw new TypeError(`dependencies.proxy: expected host:port, got ${formatValue(address)}`)
    if (this.#isClosed) throw new TypeError('dependencies.proxy: the test has ended')
    const proxy = new TcpProxy(name, target)
    this.#proxies.push(proxy)
    return proxy.start()
  }

  async directory(path: string): Promise<void> {
    if (!(await stat(path)).isDirectory())
      throw new TypeError(`dependencies.directory: ${path} is not a directory`)
    const { watchWrites } = await import('./state-directory.ts')
    this.#directories.push({ path: resolve(path), listWritten: await watchWrites(path) })
  }

  /** Rejects if the application bypasses a proxy, which would leave that dependency untested. */
  async listUsed(): Promise<UsedDependency[]> {
    const used = this.#proxies.map((proxy, index): UsedDependency => {
      const { name, isUsed, isHttp, requestCount } = proxy
      if (isUsed) return { kind: 'tcp', index, name, isHttp, requestCount }
      throw new Error(
        `The application never connected to the proxy for its dependency ${name}. Configure it with the proxy's address, or remove the dependency.`,
      )
    })
    for (const [index, directory] of this.#directories.entries()) {
      // A synchronous SQLite driver would block the event loop that must end the outage.
      if (this.#supervisor.supervision !== 'command')
        throw new TypeError('dependencies.directory: the application must use run({ command })')
      const { isSqliteDatabase } = await import('./state-directory.ts')
      for (const name of await directory.listWritten()) {
        if (!used.some(({ kind }) => kind === 'disk'))
          used.push({ kind: 'disk', index, name: 'file writes' })
        if (await isSqliteDatabase(join(directory.path, name)))
          used.push({ kind: 'sqlite', index, name })
      }
    }
    return used
  }

  async failOnRequest(channel: ScenarioChannel): Promise<void> {
    const dependency = this.#setup.scenario?.dependency
    if (dependency === undefined || !(await channel.call('awaitOutage')) || this.#isClosed) return
    this.#failing = this.#fail(dependency, channel)
    await this.#failing
  }

  /** A failed file write is not observable, but its retry is. Call it after the checks passed. */
  async findMissReason(): Promise<string | null> {
    const dependency = this.#setup.scenario?.dependency
    if (dependency === undefined || this.#laterWrites.length === 0) return null
    const { kind, index, name } = dependency
    const written = await Promise.all(this.#laterWrites.map(list => list()))
    if (kind === 'disk' ? written.flat().length > 0 : written[index]?.includes(name)) return null
    return `the application did not write ${kind === 'disk' ? 'any file' : name} from then on`
  }

  /** Returns the paragraphs for a failure message. */
  describe(): string[] {
    return this.#proxies.flatMap(({ name, error }) =>
      error === null
        ? []
        : `The proxy's connection to ${name} failed: ${(error as NodeJS.ErrnoException).code ?? error.message}`,
    )
  }

  async close(): Promise<void> {
    this.#isClosed = true
    for (const proxy of this.#proxies) proxy.close()
    // `failOnRequest` reports the error.
    await Promise.allSettled([this.#failing])
  }

  async #fail(dependency: UsedDependency, channel: ScenarioChannel): Promise<void> {
    const outage = await this.#begin(dependency)
    if (typeof outage === 'string') return channel.call('endOutage', outage)
    try {
      if (outage.poll === undefined) {
        const { watchWrites } = await import('./state-directory.ts')
        this.#laterWrites = await Promise.all(this.#directories.map(each => watchWrites(each.path)))
      }
      let wasHit: boolean | null = false
      while (!this.#isClosed && (await channel.call('continueOutage', wasHit))) {
        await sleepFor(realClock, pollIntervalMs)
        wasHit = (await outage.poll?.()) ?? null
      }
    } finally {
      await channel.call('endOutage', await outage.end())
    }
  }

  /** Resolves with a reason if the outage is impossible. */
  async #begin({ kind, index, name }: UsedDependency): Promise<Outage | string> {
    const undeclared = `the test had not declared ${name} yet`
    const { failure, skip } = this.#setup.scenario ?? {}
    if (kind === 'tcp') return this.#proxies[index]?.fail(failure, skip) ?? undeclared
    if (kind === 'sqlite') {
      const { lockDatabase } = await import('./sqlite-lock.ts')
      const directory = this.#directories[index]
      return directory === undefined ? undeclared : lockDatabase(join(directory.path, name))
    }
    const { services } = this.#supervisor
    const listPids = async (): Promise<number[]> =>
      (await Promise.all(services.map(async each => each.listPids?.() ?? []))).flat()
    if (kind === 'disk') return (await import('./file-size-limit.ts')).failFileWrites(listPids)
    return (await import('./workers.ts')).killWorkers(listPids, failure === 'one worker')
  }
}
