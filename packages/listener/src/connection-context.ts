import {
  anonymousPrincipal,
  type Principal,
  type SecurityProtocol,
  usesSasl,
} from '@trimaran/common'
import type { ConnectionContext, RecordMemory } from '@trimaran/protocol/connection'
import type { SaslSession } from '@trimaran/protocol/sasl'

/** The view of a connection that request handlers get. They can register close callbacks. */
export class ClosableConnectionContext implements ConnectionContext {
  readonly id: number
  readonly listenerName: string
  readonly securityProtocol: SecurityProtocol
  principal: Principal | null
  readonly remoteAddress: string
  remotePort: number | undefined = undefined
  closed = false
  acceptsFileRegions = false
  requestSinceMs = 0
  requestArrivedMs: number | undefined = undefined
  isSliceOver = false
  clientId: string | null = null
  mutedForMs: (() => number) | undefined = undefined
  hasFailed = false
  /** The connection's memory reservation for fetched records. */
  recordRoom: RecordMemory | undefined = undefined
  releaseRequestBytes: ConnectionContext['releaseRequestBytes'] = undefined
  partialResponses: ConnectionContext['partialResponses'] = undefined
  sasl: SaslSession | undefined = undefined
  pendingProduce: Promise<void> | undefined = undefined
  pendingDispatch: Promise<boolean> | undefined = undefined
  drained: Promise<void> | undefined = undefined
  readonly #listeners = new Set<() => void>()

  constructor(
    id: number,
    listenerName: string,
    remoteAddress: string,
    securityProtocol: SecurityProtocol = 'PLAINTEXT',
  ) {
    this.id = id
    this.securityProtocol = securityProtocol
    this.principal = usesSasl(securityProtocol) ? null : anonymousPrincipal
    this.listenerName = listenerName
    this.remoteAddress = remoteAddress
  }

  onClose(listener: () => void): () => void {
    this.#listeners.add(listener)
    return () => this.#listeners.delete(listener)
  }

  close(): void {
    if (this.closed) return
    this.closed = true
    for (const listener of this.#listeners) listener()
    this.#listeners.clear()
  }
}
