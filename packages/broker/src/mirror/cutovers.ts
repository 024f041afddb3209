/**
 * Tells a running cutover from an interrupted one, whose stored state is the same. The command
 * sends heartbeats to every broker. They stay in memory, because a metadata change would raise the
 * revision that the command's requests are fenced with.
 */
import type { Clock, TopicId } from '@trimaran/common'
import type { TopicImage } from '@trimaran/metadata'
import { unfinishedCommand } from '@trimaran/metadata/mirror-cutover'
import type { ConnectionContext } from '@trimaran/protocol/connection'

/** The last heartbeat on each connection. */
export type CutoverHeartbeats = Map<
  Pick<ConnectionContext, 'closed'>,
  { readonly topicIds: ReadonlySet<TopicId>; readonly atMs: number }
>

interface Services {
  readonly clock: Pick<Clock, 'monotonicMs'>
  readonly cutoverHeartbeats?: CutoverHeartbeats
}

/** An unfinished `trimaran mirror promote` or `back`. */
export interface CutoverStatus {
  /** The arguments of `trimaran mirror` that continue it. */
  readonly command: string
  /** Whether this broker receives the heartbeats of a command for the topic. */
  readonly isRunning: boolean
}

/**
 * For a command that hangs or has lost its network. It sends a heartbeat per second, but allow for
 * an overloaded machine. An exit closes the connection, and needs no timeout.
 */
export const heartbeatTimeoutMs = 15_000

function dropExpired({ clock, cutoverHeartbeats: heartbeats }: Services): void {
  for (const [connection, { atMs }] of heartbeats ?? [])
    if (connection.closed || clock.monotonicMs() - atMs >= heartbeatTimeoutMs)
      heartbeats?.delete(connection)
}

export function recordHeartbeat(
  services: Services,
  connection: Pick<ConnectionContext, 'closed'>,
  topicIds: readonly TopicId[],
): void {
  dropExpired(services)
  const atMs = services.clock.monotonicMs()
  services.cutoverHeartbeats?.set(connection, { topicIds: new Set(topicIds), atMs })
}

/** Null if no cutover is unfinished, or on a controller's listener, which gets no heartbeats. */
export function describeCutover(
  services: Services,
  { id, mirror }: Pick<TopicImage, 'id' | 'mirror'>,
): CutoverStatus | null {
  const command = mirror && unfinishedCommand(mirror)
  if (!command || services.cutoverHeartbeats === undefined) return null
  dropExpired(services)
  const heartbeats = [...services.cutoverHeartbeats.values()]
  return { command, isRunning: heartbeats.some(({ topicIds }) => topicIds.has(id)) }
}
