import type { Clock } from '@trimaran/common'
import { createSystemClock } from '@trimaran/runtime/clock'
import { realTimers } from '@trimaran/runtime/real-timers'
import type { LinkGrant } from './link-security/grant.ts'
import { Keepalive } from './link-state/keepalive.ts'
import type { LinkTiming } from './link-state/link-timing.ts'
import type { LinkStream } from './link-stream.ts'
import type { Link } from './link-types.ts'
import type { Hello } from './rpc/envelope.ts'
import { LaneFraming } from './rpc/lane-framing.ts'
import type { Direction } from './rpc/peer-links.ts'
import { StripedStream } from './striping/striped-stream.ts'

/** Sockets work in real time, even if a test advances the node's clock. */
const keepaliveClock = createSystemClock(realTimers)

interface LinkOptions {
  readonly clock: Clock
  readonly timing: LinkTiming
  readonly grant: LinkGrant
  /** This node's number for a link that it accepted. Null if it dialed. */
  readonly acceptedNumber: number | null
  readonly quorumFrameMoved: (direction: Direction) => void
  readonly timedOut: () => void
  readonly onStripesWanted: () => void
}

/** Builds the layers of a link whose peer has sent this Hello. */
export function createLink(main: LinkStream, hello: Hello, options: LinkOptions): Link {
  const { clock, timing, grant, acceptedNumber, quorumFrameMoved, timedOut, onStripesWanted } =
    options
  const write = (message: readonly Uint8Array[]): void => stream.write(message)
  const keepalive = new Keepalive({ clock: keepaliveClock, timing, write, timedOut })
  const roundTripMs = (): number | null => keepalive.roundTripMs
  const stream = new StripedStream(main, { roundTripMs, onStripesWanted })
  return {
    stream,
    grant,
    keepalive,
    isDialed: acceptedNumber === null,
    number: acceptedNumber ?? hello.linkNumber,
    framing: new LaneFraming({ clock, write, quorumFrameMoved }),
    incarnationId: hello.incarnationId,
    controllerSettings: hello.controllerSettings,
    authorizerUptimeMs: hello.authorizerDigest === '' ? null : hello.uptimeMs,
  }
}
