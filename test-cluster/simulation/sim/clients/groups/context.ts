import { uuidFromBytes } from '@trimaran/common'
import type { GroupChecker, Subscriber } from '../../../checkers/groups/group-checker.ts'
import type { GroupProfile } from '../../group-profile.ts'
import type { KafkaClient } from '../kafka-client.ts'

/** State shared by all consumer, share and streams group members. */
export interface GroupContext {
  readonly checker: GroupChecker
  readonly profile: GroupProfile
  /** The topics that members may subscribe to. Some may not exist. */
  readonly topics: readonly string[]
}

/** One process that is a member of a group. */
export interface MemberProcess extends Subscriber {
  /** Runs until the process exits, with or without leaving the group. */
  run(isOver: () => boolean): Promise<void>
}

export const newMemberId = ({ random }: KafkaClient): string => uuidFromBytes(random.bytes(16))

/**
 * Decides whether a member misbehaves now. Always false while draining, so that groups stabilize.
 */
export const misbehaves = ({ random, shared }: KafkaClient, oneIn: number): boolean =>
  !shared.isDraining && random.chance(1, oneIn)

/** Returns at least one of the topics. */
export function drawTopics({ random }: KafkaClient, topics: readonly string[]): string[] {
  const first = random.pick(topics)
  return topics.filter(topic => topic === first || random.chance(1, 2))
}

/** Resolves the name of an assigned topic, or returns null if the metadata does not have it yet. */
export async function resolveTopicName(
  client: KafkaClient,
  topicId: string,
  topics: readonly string[],
): Promise<string | null> {
  const find = (): string | undefined =>
    [...client.topics.values()].find(one => one.topicId === topicId)?.name
  if (find() === undefined) await client.refresh(topics)
  return find() ?? null
}
