import { ClusterError, LogLevels, type LogThreshold, randomUuid } from '@trimaran/common'
import type { Clock, ClusterEvent, LogEvent, NodeId, Random } from '@trimaran/common'
import type { ObjectStore } from '@trimaran/common/object-store'
import type { ServerConfig } from '@trimaran/config/server-config'
import type { VoterAddress } from '@trimaran/config/listeners'
import { emptyImage, type Image } from '@trimaran/metadata'
import { InternalErrors } from '@trimaran/server/internal-errors'
import type { ClusterNode } from '@trimaran/server/node'
import { NodeHost, type NodeStorage } from '@trimaran/server/node-host'
import { MemoryStorage, openDiskStorage } from '@trimaran/server/node-storage'
import { warn } from '../support/warnings.ts'
import type { LinkFaults } from './link-faults.ts'
import type { LogDirFaults } from './log-dir-faults.ts'
import { loopbackHost, type NodePorts, withPorts } from './node-config.ts'
import { NodeConsole } from './node-console.ts'
import { PauseGate } from './pause-gate.ts'
import { PortReservations } from './port-reservations.ts'
import type { RequestFaults } from './request-faults.ts'
import { realClock } from '../support/real-clock.ts'

export type MemberState = 'running' | 'paused' | 'stopped' | 'killed'

export interface NodeContext {
  readonly clusterId: string
  readonly hasConsole: boolean
  readonly objectStore: ObjectStore | undefined
  readonly clock: Clock
  readonly random: Random
  /** The level with which a node starts. */
  readonly logLevel: LogThreshold
  readonly openLog: (levels: LogLevels) => LogEvent
  readonly onEvent: (event: ClusterEvent) => void
  readonly links: LinkFaults
  readonly requests: RequestFaults
  /** Called when the node halts on a fatal error. */
  onFatalError(nodeId: NodeId, error: unknown): void
}

function warnOfBug(nodeId: NodeId, { place, err }: Readonly<Record<string, unknown>>): void {
  const details = (err instanceof Error && err.stack) || String(err)
  warn(
    `node ${nodeId} had an internal error in ${String(place)}, which is a bug in Trimaran: ${details}`,
  )
}

/**
 * Starts, stops, kills and pauses one node of an in-process test cluster. The node's ports and data
 * persist across restarts.
 */
export class NodeHandle {
  readonly nodeId: NodeId
  readonly console: NodeConsole | null
  readonly portReservations = new PortReservations()
  /** Null if the node has one log directory. */
  logDirFaults: LogDirFaults | null = null
  readonly #config: ServerConfig
  readonly #context: NodeContext
  readonly #memory: MemoryStorage | null
  #ports: NodePorts = { client: 0, node: 0, registry: 0 }
  #gate = new PauseGate()
  #host: NodeHost | null = null
  #state: MemberState = 'stopped'
  /** The node's `NodeHost` during a controlled shutdown, which `kill` can still interrupt. */
  #draining: { readonly host: NodeHost; readonly interrupt: () => void } | null = null
  /**
   * Resolves when every earlier open, shutdown and kill has finished with the ports and the disk.
   */
  #lastTransition: Promise<unknown> = Promise.resolve()
  #restarting: Promise<void> | null = null
  #stopCount = 0
  readonly #stopListeners = new Set<() => void>()

  constructor(nodeId: NodeId, config: ServerConfig, inMemory: boolean, context: NodeContext) {
    this.nodeId = nodeId
    this.console = context.hasConsole ? new NodeConsole() : null
    this.#config = config
    this.#context = context
    const { clusterId, random } = context
    const identity = { clusterId, nodeId, directoryId: randomUuid(random) }
    this.#memory = inMemory ? new MemoryStorage(identity, config.logDirs[0]) : null
  }

  get state(): MemberState {
    return this.#host !== null && this.#gate.isPaused ? 'paused' : this.#state
  }

  /** A node also serves clients during a controlled shutdown. */
  get isListening(): boolean {
    return this.#host !== null || this.#draining !== null
  }

  get isRestarting(): boolean {
    return this.#restarting !== null
  }

  /** The broker configs that the node was started with. */
  get properties(): ReadonlyMap<string, string> {
    return this.#config.properties
  }

  get logDirs(): readonly string[] {
    return this.#config.logDirs
  }

  get ports(): NodePorts {
    return this.#ports
  }

  get registryListener(): ServerConfig['registryListener'] {
    return this.#config.registryListener
  }

  /** Null if the schema registry is off or the node is down. */
  get registry(): NodeHost['registry'] {
    return this.#host?.registry ?? null
  }

  get address(): string {
    return `${loopbackHost}:${this.#ports.client}`
  }

  get connectionCount(): number {
    return this.#host?.listener.connectionCount ?? 0
  }

  /**
   * The number of in-flight writes to the quorum log. 0 for a stopped node, whose last writes are
   * not awaited.
   */
  get writesInFlight(): number {
    return this.#host === null ? 0 : this.#gate.writesInFlight
  }

  /** Returns null while the node is down. A paused node is not down. */
  get node(): ClusterNode | null {
    return this.#host?.node ?? null
  }

  /**
   * Settles like `work`, or with the result of `onStop` if the node stops first and abandons it.
   */
  async abortOnStop<T>(work: Promise<T>, onStop: () => T = this.#throwStopped): Promise<T> {
    const { promise: down, resolve } = Promise.withResolvers<void>()
    this.#stopListeners.add(resolve)
    try {
      return await Promise.race([work, down.then(onStop)])
    } finally {
      this.#stopListeners.delete(resolve)
    }
  }

  readonly #throwStopped = (): never => {
    throw new ClusterError(
      'STOPPING',
      `node ${this.nodeId} was stopped while this call waited for it`,
    )
  }

  /**
   * Restarts the node. Concurrent calls share one restart, which rejects if `kill` or `shutdown` is
   * called meanwhile.
   */
  restart(voters: () => readonly VoterAddress[]): Promise<void> {
    if (this.#restarting !== null) return this.#restarting
    const restarting = Promise.all([this.shutdown(), this.open()])
      .then(() => this.start(voters()))
      .finally(() => {
        if (this.#restarting === restarting) this.#restarting = null
      })
    return (this.#restarting = restarting)
  }

  /** Opens the ports and the disk, unless they are open. */
  open(): Promise<void> {
    const stopCount = this.#stopCount
    const opening = this.#lastTransition.then(async () => {
      if (this.#stopCount !== stopCount) this.#throwStopped()
      if (this.#host === null) await this.#open(stopCount)
    })
    return this.#track(opening)
  }

  /** Resolves when this transition and all earlier ones have finished. */
  async #track(transition: Promise<unknown>): Promise<void> {
    await (this.#lastTransition = Promise.allSettled([this.#lastTransition, transition]).then(
      () => {},
    ))
    await transition
  }

  async #open(stopCount: number): Promise<void> {
    const { clusterId, clock, random, links, requests } = this.#context
    const { nodeId } = this
    const logLevels = new LogLevels(this.#context.logLevel)
    const log = this.#context.openLog(logLevels)
    const internalErrors = new InternalErrors(realClock, (level, message, fields, logger) => {
      // The log is silent by default, and the test may pass although a request has failed.
      if (level === 'error' && fields?.['internalError'] === true) warnOfBug(nodeId, fields)
      log(level, message, { nodeId, ...fields }, logger)
    })
    const { logEvent } = internalErrors
    links.revealCrash(nodeId)
    const gate = new PauseGate()
    this.#gate = gate
    // Request faults must also see the requests to a node that is starting or shutting down.
    const image = (): Image => (this.#host ?? this.#draining?.host)?.node?.image ?? emptyImage
    const host = await NodeHost.open({
      config: this.#ports.node === 0 ? this.#config : withPorts(this.#config, this.#ports),
      clusterId,
      // Inter-node connections use real sockets, so their timeouts use the system clock rather than
      // the cluster's adjustable one.
      clock: realClock,
      random,
      logEvent,
      logLevels,
      internalErrors,
      openStorage: async () => {
        const storage = await this.#openStorageWithFaults(logEvent)
        storage.journal.subscribe(this.#context.onEvent)
        return { ...storage, store: gate.wrapStore(storage.store) }
      },
      objectStore: this.#context.objectStore,
      onFatal: error => this.#context.onFatalError(nodeId, error),
      faults: {
        clock: gate.wrapClock(clock),
        links: real => links.wrap(nodeId, real, gate),
        handle: (connection, frame, node) =>
          requests.handle({ nodeId, gate, connection, frame, node, image }),
      },
    })
    this.#ports = {
      client: host.boundPorts.clients[0] ?? 0,
      node: host.boundPorts.nodes,
      registry: host.registry?.port ?? 0,
    }
    try {
      await this.console?.open(this.#config, host, logEvent)
      if (this.#stopCount !== stopCount) this.#throwStopped()
      this.portReservations.onListening()
      this.#host = host
    } catch (error) {
      await this.#kill(host)
      throw error
    }
  }

  start(voters: readonly VoterAddress[]): void {
    const host = this.#host ?? this.#throwStopped()
    if (host.node === null) host.start(voters)
    this.#state = 'running'
  }

  kill(detectAfterMs = 0): Promise<void> {
    const host = this.#detachHost() ?? this.#draining?.host
    this.#draining?.interrupt()
    this.#draining = null
    if (host === undefined) return this.#track(Promise.resolve())
    this.#state = 'killed'
    if (detectAfterMs > 0) this.#context.links.hideCrash(this.nodeId, detectAfterMs)
    return this.#track(this.#kill(host))
  }

  async #kill(host: NodeHost): Promise<void> {
    this.#gate.discard()
    this.#context.links.onKilled(this.nodeId)
    await Promise.all([host.kill(), this.console?.close()])
    this.#reservePorts()
  }

  #reservePorts(): void {
    this.portReservations.reserve([...Object.values(this.#ports), this.console?.port ?? 0])
  }

  /** Shuts down gracefully. With `handOver: false`, leadership is not transferred first. */
  async shutdown(options: { readonly handOver?: boolean } = {}): Promise<void> {
    if (this.#gate.isPaused) {
      const text = `node ${this.nodeId} is paused and cannot shut down gracefully: resume it first, or kill it`
      throw new ClusterError('STOPPING', text)
    }
    const host = this.#detachHost()
    this.#state = 'stopped'
    await this.#track(
      Promise.all(host === null ? [] : [this.#drain(host, options), this.console?.close()]),
    )
  }

  async #drain(host: NodeHost, options: { readonly handOver?: boolean }): Promise<void> {
    const { promise: interrupted, resolve: interrupt } = Promise.withResolvers<void>()
    this.#draining = { host, interrupt }
    await Promise.race([host.node?.shutdown(options), interrupted])
    if (this.#draining === null) return
    this.#draining = null
    await host.shutdown(options)
    // The links had to stay up until now for the leadership transfer.
    this.#context.links.onKilled(this.nodeId)
    this.#reservePorts()
  }

  pause(): void {
    if (this.#host === null || this.#gate.isPaused) return
    this.#gate.pause()
    this.#context.links.onPaused(this.nodeId)
  }

  resume(): void {
    if (this.#host === null || !this.#gate.isPaused) return
    this.#gate.resume()
    this.#context.links.onResumed(this.nodeId)
  }

  /**
   * Resumes the node and clears its log directory failures. If a directory had failed, the node is
   * killed, and the caller must restart it.
   */
  async clearFaults(): Promise<void> {
    this.resume()
    if (!this.logDirFaults?.failedPaths.size) return
    this.logDirFaults.failedPaths.clear()
    await this.kill()
  }

  /** Marks the node as down, which cancels a start in progress. */
  #detachHost(): NodeHost | null {
    const host = this.#host
    this.#host = null
    this.#restarting = null
    this.#stopCount++
    for (const notify of this.#stopListeners) notify()
    return host
  }

  async #openStorageWithFaults(logEvent: LogEvent): Promise<NodeStorage> {
    if (this.logDirs.length === 1) return this.#openStorage(logEvent)
    const { LogDirFaults: Faults } = await import('./log-dir-faults.ts')
    this.logDirFaults ??= new Faults(this.logDirs.slice(1), this.#memory, this.#context.random)
    return this.logDirFaults.open(() => this.#openStorage(logEvent))
  }

  #openStorage(logEvent: LogEvent): Promise<NodeStorage> {
    if (this.#memory !== null) return Promise.resolve(this.#memory.open())
    return openDiskStorage({
      logEvent,
      dataDirectory: this.#config.dataDirectory,
      metadataDirectory: this.#config.metadataDirectory,
      logDirs: this.logDirs,
      replacedLogDirIds: this.#config.replacedLogDirIds.concat(
        this.logDirFaults?.replacedIds ?? [],
      ),
      clusterId: this.#context.clusterId,
      nodeId: this.nodeId,
      random: this.#context.random,
      onFailure: error => this.#context.onFatalError(this.nodeId, error),
    })
  }
}
