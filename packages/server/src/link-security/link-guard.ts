import { connect, type Socket } from 'node:net'
import { isDeepStrictEqual } from 'node:util'
import { ClusterError, type LogEvent, type NodeId } from '@trimaran/common'
import { isDynamicTlsKey } from '@trimaran/metadata'
import { badConfig } from '../config/notices.ts'
import { hasSecret, readSecrets } from '../config/secrets.ts'
import { securedPreface } from '../listener/node-port.ts'
import { type Claim, refusalPrefix, unauthenticatedPrefix } from '../rpc/objections.ts'
import {
  greet,
  type Greeting,
  namesOf,
  Objection,
  receive,
  Refusal,
  Unsecured,
} from './handshake.ts'
import { type LinkConfig, loadWays, type Way } from './ways.ts'

/** A handshake takes milliseconds, and on a slow link as long as a dial may. */
const handshakeMaxMs = 10_000
/** Each holds a message of 4 KiB or a TLS handshake. A further one takes the place of the oldest. */
const strangersMax = 256
/** Refused nodes dial twice a second, and strangers as often as they like. */
const refusalLinesMax = 10
const refusalLinesIntervalMs = 60_000
const filesIntervalMs = 10_000

type Entries = readonly (readonly [key: string, value: string])[]

export interface Dial extends Greeting {
  /** The peer is not known to be a broker. */
  readonly mayBeController: boolean
}

export interface Connected {
  readonly socket: Socket
  readonly isSecured: boolean
}

/** Stands between the sockets of a node's links and gRPC, which gets a connection only when the peer is authenticated. */
export class LinkGuard {
  readonly #config: LinkConfig
  readonly #logEvent: LogEvent
  #ways: readonly Way[]
  /** Why a node without ways takes no links. */
  readonly #lack: string
  /** The settings of stores that were changed for this broker while it ran, and those that `#ways` were loaded with. */
  #dynamic: Entries = []
  #loadedDynamic: Entries = []
  /** Loads run one after the other, so that an older one never replaces a newer one. */
  #lastLoad: Promise<void> = Promise.resolve()
  #reloadFailure: string | null = null
  /** The connections that have proved nothing yet, the oldest first. The function ends their watch. */
  readonly #strangers = new Map<Socket, () => void>()
  readonly #logged = new Set<string>()
  #loggedSinceMs = -Infinity
  /** Why the last dial to a peer went on in plaintext. */
  readonly #fallbacks = new Map<NodeId, string>()
  readonly #timer: NodeJS.Timeout

  constructor(config: LinkConfig, waysOrLack: readonly Way[] | string, logEvent: LogEvent) {
    this.#config = config
    this.#logEvent = logEvent
    this.#ways = typeof waysOrLack === 'string' ? [] : waysOrLack
    this.#lack = typeof waysOrLack === 'string' ? waysOrLack : ''
    this.#timer = setInterval(() => void this.reload(), filesIntervalMs).unref()
  }

  get acceptsPlaintext(): boolean {
    return this.#config.links.mode === 'accept'
  }

  /** Secures a connection that begins with the preface. Resolves with null if the peer is refused or has left. */
  async accept(
    socket: Socket,
    objectionTo: (claim: Claim) => string | null,
  ): Promise<Socket | null> {
    const { remoteAddress } = socket
    this.watchStranger(socket)
    socket.read(securedPreface.length)
    try {
      const secured = await receive(socket, {
        ways: this.#ways,
        lack: this.#lack,
        objectionTo,
        refused: ({ nodeId }, reason) => this.#logRefusal(nodeId, remoteAddress, reason),
      })
      if (secured !== null) this.#strangers.get(socket)?.()
      return secured
    } catch {
      // Whatever a stranger sends concerns only its own connection.
      socket.destroy()
      return null
    }
  }

  /** Closes the connection after a while, or when too many others have come. */
  watchStranger(socket: Socket): void {
    const timer = setTimeout(() => socket.destroy(), handshakeMaxMs).unref()
    const forget = (): void => {
      clearTimeout(timer)
      this.#strangers.delete(socket)
    }
    this.#strangers.set(socket.once('close', forget), forget)
    const [oldest] = this.#strangers
    if (oldest === undefined || this.#strangers.size <= strangersMax) return
    oldest[1]()
    oldest[0].destroy()
  }

  /** Returns what a node that has dialled in plaintext is told. */
  refusePlaintext(nodeId: NodeId, remoteAddress: string): string {
    const why =
      this.#ways.length === 0
        ? this.#lack
        : `it dials in plaintext, and ${namesOf(this.#ways)} is needed; give it the same ssl.* keys, JAAS text or node.link.secret as the other nodes, or set node.link.security=accept on these`
    this.#logRefusal(nodeId, remoteAddress, why)
    return `${unauthenticatedPrefix}the peer refuses node ${nodeId}: ${why}`
  }

  /** Secures a connection that this node has opened. The message of a refusal begins with `unauthenticatedPrefix`. */
  async connect(socket: Socket, dial: Dial, signal: AbortSignal): Promise<Connected> {
    const { remoteAddress: host, remotePort: port = 0 } = socket
    const { toNodeId } = dial.claim
    signal.addEventListener('abort', () => socket.destroy())
    socket.on('error', () => {})
    let hasAnswered = false
    const answered = (): void => {
      hasAnswered = true
      dial.answered()
    }
    try {
      if (this.#ways.length === 0) throw new Refusal(this.#lack)
      const secured = await greet(socket, this.#ways, { ...dial, answered })
      this.#fallbacks.delete(toNodeId)
      return { socket: secured, isSecured: true }
    } catch (error) {
      socket.destroy()
      if (error instanceof Objection)
        throw new Error(`${refusalPrefix}${error.message}`, { cause: error })
      // Releases without secured links close the connection, as they do for any request of that size.
      const isUnsecured = error instanceof Unsecured || !hasAnswered
      const mayFallBack =
        this.acceptsPlaintext ||
        (isUnsecured && dial.mayBeController && this.#dialsPlainControllers())
      if (signal.aborted || !mayFallBack)
        throw error instanceof Refusal
          ? new Error(`${unauthenticatedPrefix}${error.message}`)
          : error
      this.#fallbacks.set(
        toNodeId,
        isUnsecured ? 'that node has no secured links' : (error as Error).message,
      )
    }
    return new Promise((resolve, reject) => {
      const plain: Socket = connect({ ...(host && { host }), port, noDelay: true, signal }, () =>
        resolve({ socket: plain, isSecured: false }),
      ).on('error', reject)
    })
  }

  /** Returns what an operator must hear. `plainPeers` are the nodes whose links are not secured. */
  warnings(plainPeers: readonly NodeId[]): readonly string[] {
    const lines = plainPeers.map(
      nodeId =>
        `The link to node ${nodeId} is in plaintext: ${this.#fallbacks.get(nodeId) ?? 'that node has dialled so'}.`,
    )
    if (this.acceptsPlaintext)
      lines.push(
        'node.link.security=accept lets anybody act as a node. Set it to require when no link is in plaintext.',
      )
    if (this.#reloadFailure !== null)
      lines.push(`New links get the former keys: ${this.#reloadFailure}`)
    return lines
  }

  /** Takes this broker's dynamic settings from the metadata. */
  follow(dynamic: ReadonlyMap<string, string>): void {
    this.#dynamic = [...dynamic].filter(([key]) => isDynamicTlsKey(key))
    void this.reload()
  }

  /** Reads the keys again if their files or settings have changed. Links that exist go on. */
  reload(): Promise<void> {
    this.#lastLoad = this.#lastLoad.then(() => this.#reload())
    return this.#lastLoad
  }

  close(): void {
    clearInterval(this.#timer)
    for (const socket of this.#strangers.keys()) socket.destroy()
  }

  async #hasChanged(): Promise<boolean> {
    const [first] = this.#ways
    if (first === undefined) return false
    if (this.#reloadFailure !== null || !isDeepStrictEqual(this.#dynamic, this.#loadedDynamic))
      return true
    for (const { tls } of this.#ways) if ((await tls?.haveFilesChanged()) === true) return true
    return !isDeepStrictEqual(
      first.secrets,
      await readSecrets(this.#config.properties, 'node.link.secret'),
    )
  }

  /** If the new files are of no use, new links get the former keys. */
  async #reload(): Promise<void> {
    try {
      if (!(await this.#hasChanged())) return
      const dynamic = this.#dynamic
      const properties = new Map([...this.#config.properties, ...dynamic])
      const ways = await loadWays({ ...this.#config, properties })
      if (ways.length < this.#ways.length) throw badConfig('the key store cannot be read')
      this.#ways = ways
      this.#loadedDynamic = dynamic
      this.#reloadFailure = null
      this.#logEvent('info', 'keys of the links reloaded')
    } catch (error) {
      if (!(error instanceof ClusterError)) throw error
      if (this.#reloadFailure !== error.message)
        this.#logEvent('error', 'keys of the links not reloaded, the former ones stay', {
          reason: error.message,
        })
      this.#reloadFailure = error.message
    }
  }

  /** Kafka's files often give separate controllers `CONTROLLER:PLAINTEXT` and no key at all. That is what they ask for. */
  #dialsPlainControllers(): boolean {
    const { links, roles, properties } = this.#config
    return (
      links.mode === 'auto' &&
      links.controller.protocol === 'PLAINTEXT' &&
      !roles.controller &&
      !hasSecret(properties, 'node.link.secret')
    )
  }

  #logRefusal(peer: NodeId, remoteAddress: string | undefined, reason: string): void {
    const nowMs = performance.now()
    if (nowMs - this.#loggedSinceMs > refusalLinesIntervalMs) {
      this.#loggedSinceMs = nowMs
      this.#logged.clear()
    }
    const line = `${peer} ${reason}`
    if (this.#logged.has(line) || this.#logged.size >= refusalLinesMax) return
    this.#logged.add(line)
    this.#logEvent('warn', 'link refused', { peer, remoteAddress, reason })
  }
}
