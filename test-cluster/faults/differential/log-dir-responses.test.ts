import { startCluster } from 'trimaran'
import { withClient } from '@trimaran/client'
import { expect, test } from 'vitest'
import { scratchDirectory } from '@trimaran/test-support/scratch'
import { LogDirProbe } from './log-dir-probe.ts'

const directory = scratchDirectory()

/** Recorded from Apache Kafka 4.3.1: `responses` in the result of the log-dir-failure scenario. */
const kafkaResponses = {
  'move to the current directory': 'NONE',
  'move to an unknown directory': 'LOG_DIR_NOT_FOUND',
  'move to a relative path': 'LOG_DIR_NOT_FOUND',
  'move to an empty path': 'LOG_DIR_NOT_FOUND',
  'move to a path with a trailing slash': 'LOG_DIR_NOT_FOUND',
  'move an unknown topic': 'UNKNOWN_TOPIC_OR_PARTITION',
  'move an unknown topic to an unknown directory': 'LOG_DIR_NOT_FOUND',
  'move an unknown partition': 'UNKNOWN_TOPIC_OR_PARTITION',
  'move a negative partition': 'UNKNOWN_TOPIC_OR_PARTITION',
  'move a replica of another broker': 'REPLICA_NOT_AVAILABLE',
  'describe a replica': 'NONE [], NONE [second]',
  'describe an unknown topic': 'NONE [], NONE []',
  'describe an unknown partition': 'NONE [], NONE []',
  'describe a replica of another broker': 'NONE [], NONE []',
  'move to a cordoned directory': 'INVALID_REPLICA_ASSIGNMENT',
  'describe a cordoned directory': 'NONE [], NONE [second] cordoned',
  'move to an offline directory': 'KAFKA_STORAGE_ERROR',
  'move an offline replica': 'KAFKA_STORAGE_ERROR',
  'move an unknown topic to an offline directory': 'KAFKA_STORAGE_ERROR',
  'move a replica of another broker to an offline directory': 'KAFKA_STORAGE_ERROR',
  'describe an offline replica': 'NONE [], KAFKA_STORAGE_ERROR [] no size',
  'describe a surviving replica': 'NONE [first], KAFKA_STORAGE_ERROR [] no size',
  'metadata of an offline replica': 'NONE, leader other, ISR [other], offline [self]',
  'metadata of a surviving replica': 'NONE, leader self, ISR [self], offline []',
}

test("responses about log directories match Kafka's, also after one fails", async () => {
  await using cluster = await startCluster({ nodes: 2, logDirs: 2, inMemory: false, directory })
  const logDirs = cluster.logDirs.paths(1)
  const responses = await withClient(
    { bootstrapServer: cluster.bootstrapServers },
    async client => {
      const probe = new LogDirProbe({
        broker: await client.broker(1),
        nodeId: 1,
        otherNodeId: 2,
        logDirs,
      })
      await probe.createTopics()
      const online = await probe.whileOnline()
      await cluster.logDirs.fail(1, logDirs[1])
      return { ...online, ...(await probe.afterFailure()) }
    },
  )
  expect(responses).toEqual(kafkaResponses)
})
