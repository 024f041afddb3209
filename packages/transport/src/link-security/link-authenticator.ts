import { connect, type Socket } from 'node:net'
import { setupTimeoutMs } from '../link-state/link-timing.ts'
import { setTimeout as sleep } from 'node:timers/promises'
import { isDeepStrictEqual } from 'node:util'
import { ClusterError, type LogEvent, type NodeId } from '@trimaran/common'
import { securedPreface } from '@trimaran/protocol'
import { emptyImage, type Image, isDynamicTlsKey } from '@trimaran/metadata'
import type { TlsMaterial } from '@trimaran/security/tls-options'
import { badConfig } from '@trimaran/config/notices'
import { readSecrets } from '@trimaran/config/secrets'
import { type ClaimedIdentity, rejectionPrefix, unauthenticatedPrefix } from '../rpc/rejections.ts'
import { type LinkAuthMethod, type LinkConfig, loadAuthMethods } from './auth-methods.ts'
import { allScopes, type LinkGrant, plaintextGrant } from './grant.ts'
import {
  acceptHandshake,
  type Authenticated,
  initiateHandshake,
  type Initiator,
  LinkAuthError,
  formatMethodNames,
  UnsecuredPeerError,
  WrongPeerError,
} from './handshake.ts'
import { dialsPlainControllers } from './open-authenticator.ts'

/**
 * Maximum unauthenticated connections. Each can hold a 4 KiB message or a TLS handshake. Over the
 * limit, the oldest is closed.
 */
const unauthenticatedMax = 256
/** How often a waiting handshake checks whether the metadata snapshot has finished loading. */
const metadataPollMs = 20
/**
 * Rejections are rate limited in the log: rejected nodes redial twice a second, and other peers at
 * any rate.
 */
const rejectionLinesMax = 10
const rejectionLinesIntervalMs = 60_000
const reloadIntervalMs = 10_000

type Entries = readonly (readonly [key: string, value: string])[]

export interface DialOptions extends Initiator {
  /** The peer is not known to be a broker. */
  readonly mayBeController: boolean
}

export interface EstablishedConnection {
  readonly socket: Socket
  readonly grant: LinkGrant
}

/** Authenticates inter-node connections before they are passed to gRPC. */
export class LinkAuthenticator {
  readonly #config: LinkConfig
  readonly #logEvent: LogEvent
  #methods: readonly LinkAuthMethod[]
  /** Why a node without authentication methods rejects all links. */
  readonly #unavailableReason: string
  /**
   * This broker's current dynamic TLS store configs, and the ones that `#methods` were loaded with.
   */
  #dynamicConfig: Entries = []
  #loadedDynamicConfig: Entries = []
  /** Loads run sequentially, so that an older one never replaces a newer one. */
  #lastLoad: Promise<void> = Promise.resolve()
  #reloadFailure: string | null = null
  /** Connections that have not authenticated yet, oldest first. The function stops tracking one. */
  readonly #unauthenticated = new Map<Socket, () => void>()
  readonly #logged = new Set<string>()
  #loggedSinceMs = -Infinity
  /** Why the last dial to each peer fell back to plaintext. */
  readonly #fallbacks = new Map<NodeId, string>()
  readonly #timer: NodeJS.Timeout
  #image: () => Image = () => emptyImage
  #isLoadingMetadata = (): boolean => false

  constructor(
    config: LinkConfig,
    methodsOrReason: readonly LinkAuthMethod[] | string,
    logEvent: LogEvent,
  ) {
    this.#config = config
    this.#logEvent = logEvent
    this.#methods = typeof methodsOrReason === 'string' ? [] : methodsOrReason
    this.#unavailableReason = typeof methodsOrReason === 'string' ? methodsOrReason : ''
    this.#timer = setInterval(() => void this.reload(), reloadIntervalMs).unref()
    const hasNoSubject = this.#methods.some(
      ({ tls, certificates }) =>
        certificates?.acceptsAnyPrincipal === false && tls?.localIdentity.principal === null,
    )
    if (hasNoSubject && config.links.principals?.some(name => name.startsWith('DNS:')) !== true)
      logEvent('warn', "this node's certificate has an empty subject, which identifies no node", {
        hint: 'unless all nodes have the same alternative names, list them in node.link.principals as DNS:NAME;DNS:NAME',
      })
  }

  get acceptsPlaintext(): boolean {
    return this.#config.links.mode === 'accept'
  }

  /**
   * Authenticates an incoming connection that starts with the preface. Resolves with null if the
   * peer is rejected or disconnects.
   */
  async accept(
    socket: Socket,
    rejectionReason: (claim: ClaimedIdentity) => string | null,
  ): Promise<EstablishedConnection | null> {
    const { remoteAddress } = socket
    this.watchUnauthenticated(socket)
    socket.read(securedPreface.length)
    try {
      if (this.#isLoadingMetadata()) await this.#awaitMetadata(socket)
      const secured = await acceptHandshake(socket, this.#credentials(), {
        unavailableReason: this.#unavailableReason,
        rejectionReason,
        onRejected: ({ nodeId }, reason) => this.#logRejection(nodeId, remoteAddress, reason),
      })
      if (secured === null) return null
      this.#unauthenticated.get(socket)?.()
      return this.#createGrant(secured, 'acceptor')
    } catch {
      // Nothing that an unauthenticated peer sends may affect more than its own connection.
      socket.destroy()
      return null
    }
  }

  /**
   * Closes the connection if it does not authenticate in time, or if too many newer ones arrive.
   */
  watchUnauthenticated(socket: Socket): void {
    const timer: NodeJS.Timeout = setTimeout(() => {
      // Closing a handshake that waits for the metadata could make the peer fall back to plaintext.
      if (this.#isLoadingMetadata()) timer.refresh()
      else socket.destroy()
    }, setupTimeoutMs).unref()
    const untrack = (): void => {
      clearTimeout(timer)
      this.#unauthenticated.delete(socket)
    }
    this.#unauthenticated.set(socket.once('close', untrack), untrack)
    const [oldest] = this.#unauthenticated
    if (oldest === undefined || this.#unauthenticated.size <= unauthenticatedMax) return
    oldest[1]()
    oldest[0].destroy()
  }

  /** Returns the rejection message for a node that connected in plaintext. */
  rejectPlaintext(nodeId: NodeId, remoteAddress: string): string {
    const reason =
      this.#methods.length === 0
        ? this.#unavailableReason
        : `it connected in plaintext, but ${formatMethodNames(this.#methods)} is required; give it the same ssl.* keys, JAAS config or node.link.secret as the other nodes; for a staged migration, see docs/security/inter-node-authentication.md`
    this.#logRejection(nodeId, remoteAddress, reason)
    return `${unauthenticatedPrefix}the peer rejected node ${nodeId}: ${reason}`
  }

  /**
   * Authenticates an outgoing connection. If authentication fails, the error message starts with
   * `unauthenticatedPrefix`.
   */
  async connect(
    socket: Socket,
    dial: DialOptions,
    signal: AbortSignal,
  ): Promise<EstablishedConnection> {
    const { remoteAddress: host, remotePort: port = 0 } = socket
    const { toNodeId } = dial.claim
    signal.addEventListener('abort', () => socket.destroy())
    socket.on('error', () => {})
    // Outside the try block, because a failure here must not cause a fallback to plaintext.
    if (this.#isLoadingMetadata()) await this.#awaitMetadata(socket)
    try {
      if (this.#methods.length === 0) throw new LinkAuthError(this.#unavailableReason)
      const secured = await initiateHandshake(socket, this.#credentials(), dial)
      this.#fallbacks.delete(toNodeId)
      return this.#createGrant(secured, 'initiator')
    } catch (error) {
      socket.destroy()
      if (error instanceof WrongPeerError)
        throw new Error(`${rejectionPrefix}${error.message}`, { cause: error })
      const isUnsecured = error instanceof UnsecuredPeerError || this.#methods.length === 0
      const mayFallBack =
        this.acceptsPlaintext ||
        (isUnsecured && dial.mayBeController && dialsPlainControllers(this.#config))
      if (signal.aborted || !mayFallBack)
        throw error instanceof LinkAuthError
          ? new Error(`${unauthenticatedPrefix}${error.message}`)
          : error
      this.#fallbacks.set(
        toNodeId,
        isUnsecured ? 'that node has no secured links' : (error as Error).message,
      )
    }
    const grant = plaintextGrant(this.acceptsPlaintext ? allScopes : ['controller'])
    return new Promise((resolve, reject) => {
      const plain: Socket = connect({ ...(host && { host }), port, noDelay: true, signal }, () =>
        resolve({ socket: plain, grant }),
      ).on('error', reject)
    })
  }

  /** Returns health warnings. `plainPeers` are the nodes whose links are not secured. */
  warnings(plainPeers: readonly NodeId[]): readonly string[] {
    const lines = plainPeers.map(
      nodeId =>
        `The link to node ${nodeId} is in plaintext: ${this.#fallbacks.get(nodeId) ?? 'that node connected without authentication'}.`,
    )
    if (this.acceptsPlaintext)
      lines.push(
        'node.link.security=accept lets anyone act as a node. Set node.link.security=require once no link is in plaintext.',
      )
    const verified = this.#methods.filter(({ requiresTrustedPeer }) => requiresTrustedPeer)
    for (const problem of new Set(verified.flatMap(({ tls }) => tls?.validityProblem() ?? [])))
      lines.push(`New inter-node links will fail: ${problem}.`)
    if (this.#config.links.hasSecretFallback)
      lines.push(
        "node.link.secret.fallback=true still accepts the listeners' credentials. Remove it when every node has node.link.secret.",
      )
    if (this.#reloadFailure !== null)
      lines.push(`New links still use the previous credentials: ${this.#reloadFailure}`)
    return lines
  }

  /** Omits certificates that only encrypt, because no peer checks their expiry. */
  certificates(): ReadonlyMap<string, TlsMaterial['validities']> {
    const verified = this.#methods.filter(({ requiresTrustedPeer }) => requiresTrustedPeer)
    const validities = verified.flatMap(({ tls }) => tls?.material.validities ?? [])
    return new Map(validities.length === 0 ? [] : [['inter-node', validities]])
  }

  /** Sets the metadata against which SCRAM users are verified. Handshakes wait while it loads. */
  useMetadata(image: () => Image, isLoading = (): boolean => false): void {
    this.#isLoadingMetadata = isLoading
    this.#image = image
  }

  /** Applies this broker's dynamic config. */
  applyDynamicConfig(dynamic: ReadonlyMap<string, string>): void {
    this.#dynamicConfig = [...dynamic].filter(([key]) => isDynamicTlsKey(key))
    void this.reload()
  }

  /**
   * Reloads the credentials if their files or settings have changed. Existing links are unaffected.
   */
  reload(): Promise<void> {
    this.#lastLoad = this.#lastLoad.then(() => this.#reload())
    return this.#lastLoad
  }

  close(): void {
    clearInterval(this.#timer)
    for (const socket of this.#unauthenticated.keys()) socket.destroy()
  }

  /**
   * Waits for the SCRAM users and dynamic TLS stores of a snapshot that is loading. It polls, so
   * that a closed connection leaves no waiter behind.
   */
  async #awaitMetadata(socket: Socket): Promise<void> {
    // An error destroys the socket, which is reported below.
    socket.on('error', () => {})
    while (this.#isLoadingMetadata() && !socket.destroyed)
      await sleep(metadataPollMs, undefined, { ref: false })
    await this.#lastLoad
    if (socket.destroyed) throw new Error('the connection closed while the metadata was loading')
  }

  #credentials() {
    return { methods: this.#methods, image: () => this.#image() }
  }

  #createGrant(
    { socket, scopes, scram }: Authenticated,
    side: 'initiator' | 'acceptor',
  ): EstablishedConnection {
    // As in Kafka, a controller knows a broker's password, but the broker need not know the
    // controller's. In that case, the controller scope (the permissions of the controller listener)
    // can be proved only on a connection that the broker opens.
    const mustInitiate = side === 'acceptor' && !this.#config.roles.controller
    const grant: LinkGrant = {
      isAuthenticated: true,
      // With `node.link.security=accept`, a peer has every scope even without credentials.
      scopes: this.acceptsPlaintext ? allScopes : scopes,
      canGainByReauthenticating: scope =>
        (scope === 'controller' && mustInitiate) || scram.some(each => each.isOutdated()),
    }
    return { socket, grant }
  }

  async #hasChanged(): Promise<boolean> {
    const [first] = this.#methods
    if (first === undefined) return false
    if (
      this.#reloadFailure !== null ||
      !isDeepStrictEqual(this.#dynamicConfig, this.#loadedDynamicConfig)
    )
      return true
    for (const { tls } of this.#methods) if ((await tls?.haveFilesChanged()) === true) return true
    return !isDeepStrictEqual(
      first.secrets,
      await readSecrets(this.#config.properties, 'node.link.secret'),
    )
  }

  /** If the new files are invalid, new links keep using the previous credentials. */
  async #reload(): Promise<void> {
    try {
      if (!(await this.#hasChanged())) return
      const dynamic = this.#dynamicConfig
      const properties = new Map([...this.#config.properties, ...dynamic])
      const methods = await loadAuthMethods({ ...this.#config, properties })
      if (methods.length < this.#methods.length) throw badConfig('the key store cannot be read')
      // A blank dynamic value hides the static one, and then every public CA would be trusted.
      const trustsAny = ({ tls }: LinkAuthMethod): boolean =>
        tls !== null && tls.material.options.ca === undefined
      if (methods.some(trustsAny) && !(await loadAuthMethods(this.#config)).some(trustsAny))
        throw badConfig('the trust store can be replaced, but not cleared')
      this.#methods = methods
      this.#loadedDynamicConfig = dynamic
      this.#reloadFailure = null
      this.#logEvent('info', 'inter-node credentials reloaded')
    } catch (error) {
      if (!(error instanceof ClusterError)) throw error
      if (this.#reloadFailure !== error.message)
        this.#logEvent('error', 'inter-node credentials not reloaded; keeping the previous ones', {
          reason: error.message,
        })
      this.#reloadFailure = error.message
    }
  }

  #logRejection(peer: NodeId, remoteAddress: string | undefined, reason: string): void {
    const nowMs = performance.now()
    if (nowMs - this.#loggedSinceMs > rejectionLinesIntervalMs) {
      this.#loggedSinceMs = nowMs
      this.#logged.clear()
    }
    const line = `${peer} ${reason}`
    if (this.#logged.has(line) || this.#logged.size >= rejectionLinesMax) return
    this.#logged.add(line)
    this.#logEvent('warn', 'link refused', { peer, remoteAddress, reason })
  }
}
