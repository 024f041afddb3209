import { setTimeout as sleep } from 'node:timers/promises'
import {
  ClusterClient,
  GroupMember,
  type ClientOptions,
  type TopicMetadata,
} from '@trimaran/client'
import { ConsumerMember } from '@trimaran/client/consumer-member'
import type { GroupTerms } from '@trimaran/client/subscription'
import type { RecordSource } from './consumer-source.ts'

/** Nobody looks for the group of a consumer that ends sooner than this. */
const joinAfterMs = 1000
/** Leaving is cut short after this time: a broker may hold a join back for seconds, and drops silent members anyway. */
const farewellMs = 500

/**
 * A console consumer without --group reads alone, since that begins at once. Kafka's consumer joins a group of its own
 * all the same, and people look for it in the output of kafka-consumer-groups. So this one also joins a group, beside
 * its reading.
 */
export function withShownGroup(
  source: RecordSource,
  options: ClientOptions,
  { protocol, remoteAssignor }: GroupTerms,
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
      // Reading does not depend on the group, and the next turn tries again.
      .catch(() => {})
      .finally(() => (joining = null))
  }, joinAfterMs)
  return {
    poll: waitMs => source.poll(waitMs),
    done: record => source.done(record),
    close: async () => {
      clearInterval(timer)
      const leaving = member?.leave().catch(() => {}) ?? Promise.resolve()
      await Promise.race([leaving, sleep(farewellMs, undefined, { ref: false })])
      await client.close()
      await source.close()
    },
  }
}
