/** Compares the topics of a test with those that the cluster saw its application use. */
import { differsByOneTypo, normalizeKey } from '@trimaran/config/known-keys'
import type { Output } from '../../cluster/fault-api.ts'
import type { TestCluster } from '../../cluster/test-cluster.ts'
import { realClock } from '../../support/real-clock.ts'
import { channelOf, type TopicUse } from '../scenario.ts'

/** The time for an application that uses both of two similar topics to get to the second. */
const graceMs = 3000

/** Topics such as orders-eu and orders-us, or orders1 and orders2, differ by design. */
const stemOf = (name: string): string =>
  name.replaceAll(/[A-Z]?[a-z]+|[A-Z]+|[^A-Za-z]/g, word => (word.length > 3 ? word : ''))

const isTypo = (a: string, b: string): boolean =>
  normalizeKey(a) === normalizeKey(b) || (stemOf(a) !== stemOf(b) && differsByOneTypo(a, b))

function describeUse({ name, exists, isRead, isWritten }: TopicUse): string {
  if (isWritten) return `the application writes to \`${name}\``
  if (isRead) return `the application reads \`${name}\``
  return exists
    ? `\`${name}\` has records`
    : `the application requests \`${name}\`, which does not exist`
}

/**
 * Finds a topic that lacks its reader or writer, while the application uses another. Only a typo
 * shows that this is a mistake, because a slower client may still get to the topic.
 */
export async function findTopicMismatch(
  cluster: TestCluster,
  output: Output | null,
): Promise<{ readonly text: string; readonly isTypo: boolean } | undefined> {
  const topics = await channelOf(cluster).call('listTopicUses')
  const sources = topics.filter(each => !each.hasRecords && (each.isRead || !each.exists))
  const sinks = topics.filter(
    each =>
      each.isWritten ||
      (!each.isRead && (each.isWritten === null ? each.hasRecords : !each.exists)),
  )
  const unused = topics.filter(each => each.exists && !each.isRead && !each.isWritten)
  const outputs =
    typeof output === 'string' ? [output] : output ? [] : unused.map(each => each.name)
  const pair = (name: string, lack: string, others: TopicUse[]) =>
    others
      .filter(other => other.name !== name && other.name !== output)
      .map(other => ({
        text: `Check the topic names: ${describeUse(other)}; nobody ${lack} \`${name}\`.`,
        isTypo: isTypo(name, other.name),
      }))
  const all = [
    ...unused.flatMap(each =>
      each.hasRecords && each.name !== output ? pair(each.name, 'read', sources) : [],
    ),
    ...outputs
      .filter(
        name => !topics.some(each => each.name === name && (each.hasRecords || each.isWritten)),
      )
      .flatMap(name => pair(name, 'wrote to', sinks)),
  ]
  return all.find(each => each.isTypo) ?? all[0]
}

/** Call the result while output is missing. It resolves with true once a typo explains that. */
export function watchForTypo(cluster: TestCluster, output: Output): () => Promise<boolean> {
  let sinceMs = Infinity
  return async () => {
    const mismatch = await findTopicMismatch(cluster, output)
    sinceMs = mismatch?.isTypo ? Math.min(sinceMs, realClock.monotonicMs()) : Infinity
    return realClock.monotonicMs() > sinceMs + graceMs
  }
}
