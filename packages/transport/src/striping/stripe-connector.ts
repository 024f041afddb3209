import type { Clock, HostPort, LogEvent, NodeId } from '@trimaran/common'
import type { Dialer, DialEvents } from '../dialer.ts'
import type { HelloTarget } from '../hello.ts'
import { grantKey, type LinkGrant } from '../link-security/grant.ts'
import type { LinkStream } from '../link-stream.ts'
import type { Link } from '../link-types.ts'
import type { Hello } from '../rpc/envelope.ts'
import { stripeNumbers } from './striped-stream.ts'

/** Longer than a dial can take. The link works without stripes meanwhile. */
const retryIntervalMs = 30_000

interface ConnectorPorts {
  readonly clock: Clock
  readonly logEvent: LogEvent
  readonly grantOf: (stream: LinkStream) => LinkGrant
  readonly hello: (target: HelloTarget) => readonly Uint8Array[]
  readonly dialer: (
    target: HelloTarget,
    onHello: (stream: LinkStream, hello: Hello) => string | null,
    failed: DialEvents['failed'],
  ) => Dialer
}

/** Opens the stripes of links. A link's dialer dials them, since that direction works. */
export class StripeConnector {
  readonly #ports: ConnectorPorts
  readonly #attempts = new Map<Link, { atMs: number; dialers: readonly Dialer[] }>()

  constructor(ports: ConnectorPorts) {
    this.#ports = ports
  }

  dial(toNodeId: NodeId, address: HostPort | null, link: Link): void {
    const { clock, dialer, logEvent } = this.#ports
    const atMs = clock.monotonicMs()
    if (!link.isDialed || address === null) return
    if (atMs < (this.#attempts.get(link)?.atMs ?? -Infinity) + retryIntervalMs) return
    this.stop(link)
    const onHello = (stream: LinkStream, hello: Hello): string | null => {
      if (!this.#belongsTo(link, stream, hello)) return mismatchText
      link.stream.addStripe(hello.stripeNumber, stream)
      link.stream.activateIfComplete()
      return null
    }
    const failed = (reason: string): void =>
      logEvent('info', 'additional connection to a distant peer failed', { peer: toNodeId, reason })
    const dialers = stripeNumbers
      .filter(number => !link.stream.hasStripe(number))
      .map(stripeNumber =>
        dialer({ toNodeId, linkNumber: link.number, stripeNumber }, onHello, failed),
      )
    this.#attempts.set(link, { atMs, dialers })
    for (const each of dialers) each.dial(address)
  }

  /** Adds an accepted stripe to one of the sender's `links`, or closes it. */
  accept(links: readonly Link[], stream: LinkStream, hello: Hello): void {
    const link = links.find(each => !each.isDialed && this.#belongsTo(each, stream, hello))
    if (link === undefined) return stream.destroy(mismatchText)
    const { nodeId: toNodeId, linkNumber, stripeNumber } = hello
    stream.write(this.#ports.hello({ toNodeId, linkNumber, stripeNumber }))
    link.stream.addStripe(stripeNumber, stream)
  }

  /** Cancels the dials for a link. */
  stop(link: Link): void {
    for (const dialer of this.#attempts.get(link)?.dialers ?? []) dialer.stop()
    this.#attempts.delete(link)
  }

  /** A stripe carries the link's frames, so it needs the same peer and the same permissions. */
  #belongsTo(link: Link, stream: LinkStream, hello: Hello): boolean {
    return (
      link.stream.acceptsStripes &&
      hello.linkNumber === link.number &&
      hello.incarnationId === link.incarnationId &&
      stripeNumbers.includes(hello.stripeNumber) &&
      grantKey(this.#ports.grantOf(stream)) === grantKey(link.grant)
    )
  }
}

const mismatchText = 'the connection does not match the process or the permissions of its link'
