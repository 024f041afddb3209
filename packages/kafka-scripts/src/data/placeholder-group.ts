import { setTimeout as sleep } from 'node:timers/promises'
import {
  ClusterClient,
  GroupMember,
  type ClientOptions,
  type TopicMetadata,
} from '@trimaran/client'
import { ConsumerMember } from '@trimaran/client/consumer-member'
import type { GroupOptions } from '@trimaran/client/subscription'
import type { RecordSource } from './consumer-source.ts'

/** Short-lived consumers do not join a group, since nobody would have time to list it. */
const joinAfterMs = 1000
/**
 * The timeout for leaving. A broker can block a join for seconds, and the session timeout removes
 * the member anyway.
 */
const leaveTimeoutMs = 500

/**
 * Without --group, the console consumer reads by direct assignment, which starts faster. Kafka's
 * consumer joins a generated group, and users expect to see it in kafka-consumer-groups. So this
 * joins such a group in the background, only to be listed.
 */
export function withPlaceholderGroup(
  source: RecordSource,
  options: ClientOptions,
  { protocol, remoteAssignor }: GroupOptions,
  findTopics: (client: ClusterClient) => Promise<readonly TopicMetadata[]>,
): RecordSource {
  const client = new ClusterClient(options)
  let member: GroupMember | ConsumerMember | null = null
  let joining: Promise<unknown> | null = null
  const join = async (): Promise<void> => {
    const topics = (await findTopics(client)).map(({ name }) => name ?? '')
    if (topics.length === 0) return
    const groupId = `console-consumer-${Math.floor(Math.random() * 100_000)}`
    member ??=
      protocol === 'consumer'
        ? new ConsumerMember(client, groupId, topics, remoteAssignor)
        : new GroupMember(client, groupId, topics)
    await member.join(() => {})
  }
  const timer = setInterval(() => {
    if (joining !== null || member?.needsRejoin === false) return
    joining = join()
      // Consuming does not depend on the group, and the next interval retries.
      .catch(() => {})
      .finally(() => (joining = null))
  }, joinAfterMs)
  return {
    poll: waitMs => source.poll(waitMs),
    markProcessed: record => source.markProcessed(record),
    close: async () => {
      clearInterval(timer)
      const leaving = member?.leave().catch(() => {}) ?? Promise.resolve()
      await Promise.race([leaving, sleep(leaveTimeoutMs, undefined, { ref: false })])
      await client.close()
      await source.close()
    },
  }
}
