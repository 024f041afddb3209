/** The reasons why a streams group is not ready, and what to do about each. */
import { displayName } from './format.ts'

/** A streams group's status names up to three topics, each with an error message. */
const statusLengthMax = 1000

/** Deleting the group would work too, but loses its offsets. */
const topologyChange =
  'A group keeps its first topology. To change it, stop all instances, run the application once with group.protocol=classic, and switch back when the group is empty.'

const reasons: ReadonlyMap<string, readonly [cause: string, advice: string]> = new Map([
  [
    'missingSourceTopics',
    [
      'source topics are missing',
      `Create them and restart the application, which fails after two heartbeat intervals without them. Correcting a wrong name changes the topology. ${topologyChange}`,
    ],
  ],
  [
    'incorrectlyPartitionedTopics',
    [
      'topics have the wrong partition count',
      'Topics that are joined need equal counts. If an input topic has grown, stop the application and reset it with kafka-streams-application-reset.sh, which deletes its state.',
    ],
  ],
  [
    'missingInternalTopics',
    [
      'its internal topics could not be created',
      `Internal topics are created with the application's permissions and its replication.factor, and the creation is retried automatically. The replication factor is part of the topology. ${topologyChange}`,
    ],
  ],
  [
    'formatUpgrade',
    [
      'the cluster cannot upgrade its metadata format',
      'The first streams group requires that all nodes are up and support streams groups.',
    ],
  ],
])

/** Completes "because". A later release may report other reasons. */
export const notReadyCause = (reason: string): string =>
  reasons.get(reason)?.[0] ?? 'its topology cannot run'

export const notReadyAdvice = (reason: string): string =>
  reasons.get(reason)?.[1] ?? "The application's log has the cause."

/** Returns the coordinator's status as a sentence, or none if the user may not see it. */
export function notReadyStatus({ detail }: { readonly detail: string | null }): string[] {
  if (detail === null) return []
  // The failure that follows this prefix names the same topics again.
  const status = detail.replace(/^Internal topics are missing: [^;]*; /, '')
  return [displayName(status, statusLengthMax).replace(/\.?$/, '.')]
}
