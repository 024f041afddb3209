/** Validates and authorizes the topics that a streams topology names. */
import { type StreamsHeartbeatResponse, streamsHeartbeatError } from '@trimaran/coordinator'
import { internalTopics } from '@trimaran/metadata'
import { errorCodes } from '@trimaran/protocol'
import type { Caller } from '../access/caller.ts'
import { topicNameError } from '../metadata/topics.ts'

interface Subtopology {
  readonly sourceTopics: readonly string[]
  readonly repartitionSinkTopics: readonly string[]
  readonly repartitionSourceTopics: readonly { readonly name: string }[]
  readonly stateChangelogTopics: readonly { readonly name: string }[]
}

export const topicNamesIn = (subtopologies: readonly Subtopology[]): string[] => [
  ...new Set(
    subtopologies.flatMap(each => [
      ...each.sourceTopics,
      ...each.repartitionSinkTopics,
      ...[...each.repartitionSourceTopics, ...each.stateChangelogTopics].map(({ name }) => name),
    ]),
  ),
]

/** A string in a response has at most 32,767 bytes. */
const listLengthMax = 2000

export function listNames(names: readonly string[]): string {
  const text = names.join(',')
  return text.length > listLengthMax ? `${text.slice(0, listLengthMax).toWellFormed()}…` : text
}

export function topicsRejection(
  subtopologies: readonly Subtopology[],
  caller: Caller,
): StreamsHeartbeatResponse | null {
  const invalid = (message: string) =>
    streamsHeartbeatError(errorCodes.STREAMS_INVALID_TOPOLOGY, message)
  const names = topicNamesIn(subtopologies)
  const reserved = names.filter(name => internalTopics.has(name))
  if (reserved.length > 0)
    return invalid(
      `Use of Kafka internal topics ${listNames(reserved)} in a Kafka Streams topology is prohibited.`,
    )
  const illegal = names.filter(name => topicNameError(name) !== null)
  if (illegal.length > 0)
    return invalid(`Topic names ${listNames(illegal)} are not valid topic names.`)
  const isDenied = names.some(name => caller.check('describe', 'topic', name) !== errorCodes.NONE)
  return isDenied ? streamsHeartbeatError(errorCodes.TOPIC_AUTHORIZATION_FAILED) : null
}
