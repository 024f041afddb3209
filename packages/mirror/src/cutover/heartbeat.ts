/**
 * Reports to the target's brokers that a cutover is running, so that their health rules can detect
 * an interrupted one. Nothing else depends on the heartbeats.
 */
import type { ClusterClient } from '@trimaran/client'
import { privateApis } from '@trimaran/protocol'
import type { MirrorContext } from '../context.ts'
import { brokerTimeoutMs, failureMessage } from '../requests.ts'

const heartbeatIntervalMs = 1000

type Context = Pick<MirrorContext, 'clock' | 'onStore'>

/**
 * Sends heartbeats for each topic from when `work` first changes its state, so a command that waits
 * at a prompt does not hide an interrupted one. `client` must be used for nothing else, because a
 * slow request would delay them. This function closes it, which ends the cutover for the brokers.
 */
export async function withHeartbeats<C extends Context, T>(
  context: C,
  client: ClusterClient,
  work: (context: C) => Promise<T>,
): Promise<T> {
  const { clock } = context
  const topicIds = new Set<string>()
  /** At most one request of each kind is in flight, so one broker cannot delay the others. */
  const pending = new Set<number | 'metadata'>()
  let brokerIds: readonly number[] = []
  let bug: { readonly error: unknown } | undefined
  let cancelTimer: (() => void) | undefined

  function start(key: number | 'metadata', send: () => Promise<unknown>): void {
    if (pending.has(key) || client.isClosed) return
    pending.add(key)
    // The next heartbeat retries an operational failure, and the cutover itself reports outages.
    void send()
      .catch(failureMessage)
      .catch((error: unknown) => (bug ??= { error }))
      .finally(() => pending.delete(key))
  }

  function sendHeartbeats(): void {
    for (const id of brokerIds)
      start(id, async () => {
        // Connecting early lets the first heartbeat arrive before the change that it explains.
        const broker = await client.broker(id)
        if (topicIds.size === 0) return
        const request = { validateOnly: true, topics: [], heartbeatTopicIds: [...topicIds] }
        await broker.request(privateApis.alterMirrors, request, brokerTimeoutMs)
      })
  }

  function tick(): void {
    cancelTimer = clock.wakeAt(clock.monotonicMs() + heartbeatIntervalMs, tick)
    sendHeartbeats()
    start('metadata', async () => {
      const isFirst = brokerIds.length === 0
      brokerIds = (await client.metadata([])).brokers.map(each => each.nodeId)
      if (isFirst) sendHeartbeats()
    })
  }

  const onStore: MirrorContext['onStore'] = topics => {
    const count = topicIds.size
    for (const { topicId } of topics) topicIds.add(topicId)
    if (topicIds.size > count) sendHeartbeats()
  }
  try {
    tick()
    const result = await work({ ...context, onStore })
    if (bug !== undefined) throw bug.error
    return result
  } finally {
    cancelTimer?.()
    await client.close()
  }
}
