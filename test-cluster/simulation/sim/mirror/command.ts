import { ClusterClient, ConnectionError, RetriableError } from '@trimaran/client'
import { type HostPort, must } from '@trimaran/common'
import { CliError } from '@trimaran/common/tool'
import type { MirrorContext } from '@trimaran/mirror/context'
import { apiByKey, codecsOf, decodeRequestHeader, Reader } from '@trimaran/protocol'
import type { Side } from '../../checkers/mirror/history.ts'
import { checkSourceRequest, type CommandName } from '../../checkers/mirror/source-requests.ts'
import { violated } from '../../checkers/violation.ts'
import { SimClock } from '../ports.ts'
import { fieldsText } from '../trace.ts'
import { Owner } from '../world.ts'
import type { MirrorCluster } from './cluster.ts'
import type { Migration } from './migration.ts'
import { type RequestFault, SimSocket } from './socket.ts'

export type Exit<T = unknown> =
  | { readonly kind: 'succeeded'; readonly value: T }
  | { readonly kind: 'failed' | 'killed'; readonly message: string }

const requestFaults = ['loseRequest', 'loseResponse', 'delayRequest', 'delayResponse'] as const
const expectedErrors = [CliError, ConnectionError, RetriableError]

const absentSource = (): ClusterClient =>
  new ClusterClient({
    bootstrapServers: 'source:9092',
    dial: () => violated('X5', 'a promotion with --source-lost contacts the source'),
  })

/** A process that runs one mirror command with real clients. */
export class Command<T = unknown> {
  readonly exited: Promise<Exit<T>>
  exit: Exit<T> | null = null
  hasConsent = true
  /** Called for each request other than ApiVersions. It may pause or kill the process. */
  onRequest: (apiName: string, body: Record<string, unknown>) => RequestFault | null = () => null
  readonly #migration: Migration
  readonly name: CommandName
  readonly #owner: Owner
  readonly #ended = Promise.withResolvers<void>()
  readonly #abort = new AbortController()

  constructor(
    migration: Migration,
    name: CommandName,
    work: (context: MirrorContext) => Promise<T>,
  ) {
    const { env } = migration
    this.exited = this.#ended.promise.then(() => must(this.exit, 'the process has ended'))
    this.#migration = migration
    this.name = name
    this.#owner = new Owner(100 + env.nextId())
    env.runner.world.after(0, this.#owner, () => void this.#run(work))
  }

  /** Like SIGKILL: none of its code runs again. */
  kill(): void {
    this.#end({ kind: 'killed', message: '' })
  }

  /** Like SIGINT. */
  abort(): void {
    this.#migration.source.world.after(0, this.#owner, () => this.#abort.abort())
  }

  /** Like SIGSTOP. */
  pause(forMs: number): void {
    this.#note(`is paused for ${forMs} ms`)
    const untilUs = this.#migration.source.world.nowUs + forMs * 1000
    this.#owner.pausedUntilUs = Math.max(this.#owner.pausedUntilUs, untilUs)
  }

  async #run(work: (context: MirrorContext) => Promise<T>): Promise<void> {
    const { env, source, target } = this.#migration
    const { signal } = this.#abort
    this.#note('starts')
    try {
      const value = await work({
        source: this.name === 'failover' ? absentSource() : await this.#connect(source),
        target: await this.#connect(target),
        clock: new SimClock(env.runner.world, this.#owner),
        signal,
        onEvent: ({ kind, message }) => {
          this.#note(`${kind}: ${message}`)
          // The standby reports its bugs instead of throwing them.
          if (message.includes('Internal error')) env.runner.fail(new Error(message))
        },
      })
      this.#end({ kind: 'succeeded', value })
    } catch (error) {
      if (error === signal.reason || expectedErrors.some(type => error instanceof type))
        this.#end({ kind: 'failed', message: (error as Error).message })
      else env.runner.fail(error)
    }
  }

  #end(exit: Exit<T>): void {
    if (this.exit !== null) return
    this.#note(exit.kind === 'succeeded' ? exit.kind : `${exit.kind} ${exit.message}`)
    this.exit = exit
    this.#owner.pausedUntilUs = Infinity
    this.#ended.resolve()
  }

  #note(what: string): void {
    this.#migration.env.note(`${this.name}#${this.#owner.id} ${what}`)
  }

  /**
   * A client that loses a connection before its first response imports a module to diagnose that.
   * An import cannot finish in virtual time, so the command fails instead.
   */
  async #connect(cluster: MirrorCluster): Promise<ClusterClient> {
    const first = this.#migration.bootstrapIndex ?? this.#migration.random.between(0, 2)
    const addresses = cluster.nodes.map(
      (_, at, all) => `node-${((first + at) % all.length) + 1}:9092`,
    )
    const closed = Promise.withResolvers<never>()
    const client = new ClusterClient({
      bootstrapServers: addresses.join(','),
      dial: async address =>
        (await this.#dial(cluster, address)).once('close', () =>
          closed.reject(new ConnectionError('the first connection was closed')),
        ),
    })
    await Promise.race([client.metadata([]), closed.promise])
    return client
  }

  async #dial(cluster: MirrorCluster, { host }: HostPort): Promise<SimSocket> {
    await new Promise<void>(resolve => cluster.world.after(500, this.#owner, resolve))
    const server = cluster.nodes.find(({ id }) => host === `node-${id}`)
    if (!server?.isUp) throw new ConnectionError(`${host}: connection refused`)
    const onRequest = (frame: Uint8Array) => this.#inspect(cluster.side, server.id, frame)
    return new SimSocket({ cluster, server, owner: this.#owner, onRequest })
  }

  #inspect(side: Side, nodeId: number, frame: Uint8Array): RequestFault | null {
    if (this.exit !== null) return { kind: 'loseRequest', forMs: 0 }
    const { env, random, requestFaultOneIn } = this.#migration
    const reader = new Reader(frame)
    const { apiKey, apiVersion } = decodeRequestHeader(reader)
    const api = must(apiByKey(apiKey), 'the header was decoded')
    if (api.name === 'ApiVersions') return null
    const body = codecsOf(api).request(apiVersion).decode(reader) as Record<string, unknown>
    if (env.isTracing) this.#note(`→ ${side} ${nodeId} ${api.name} ${fieldsText(body)}`)
    env.count('commandRequests')
    try {
      if (side === 'source') checkSourceRequest(this.name, this.hasConsent, api.name, body)
    } catch (error) {
      env.runner.fail(error)
    }
    let fault = this.onRequest(api.name, body)
    if (requestFaultOneIn > 0 && random.chance(1, requestFaultOneIn))
      fault ??= {
        kind: random.pick(requestFaults),
        forMs: random.between(0, random.pick([50, 2_000])),
      }
    if (fault !== null) this.#note(`! ${fault.kind} ${fault.forMs} ms`)
    return fault
  }
}
