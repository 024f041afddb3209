import { must } from '@trimaran/common'
import { History } from 'trimaran/history'
import { measured, seconds } from '../../support/run.ts'
import { Numbers, longestPartitionGapMs } from './numbers.ts'
import { drain, follow } from './readers.ts'
import { bundledWriter, kafkaJsWriter, platformaticWriter, type Writer } from './writers.ts'

const writers = [bundledWriter, kafkaJsWriter, platformaticWriter]

/**
 * Starts a different client for each of up to three topics: the bundled one, kafkajs,
 * @platformatic/kafka. With `readsAlong` a consumer follows the first topic. `finish` stops them
 * all and reads every topic to its end.
 */
export async function startWorkload(
  brokers: readonly string[],
  topics: readonly string[],
  partitions: number,
  { readsAlong = false, pauseMs = 0 } = {},
): Promise<{ readonly history: History; finish(): Promise<History> }> {
  const history = new History()
  const options = { brokers, partitions, history, numbers: new Numbers(), pauseMs }
  const follower = readsAlong ? await follow({ ...options, topic: topics[0] ?? '' }) : null
  const started: Writer[] = []
  for (const [at, topic] of topics.entries())
    started.push(await must(writers[at], 'a writer')({ ...options, topic }))
  return {
    history,
    async finish() {
      await Promise.all(started.map(writer => writer.stop()))
      await follower?.stop()
      for (const topic of topics) {
        const read = await drain({ ...options, topic })
        const sends = history.sends.filter(send => send.partition.startsWith(topic))
        const unknown = sends.filter(send => send.status !== 'acked').length
        measured(
          `${topic}: ${sends.length} sends, ${unknown} of unknown outcome, ${read} records; ` +
            `a partition was unavailable for ${seconds(longestPartitionGapMs(sends))} at most`,
        )
      }
      return history
    },
  }
}
