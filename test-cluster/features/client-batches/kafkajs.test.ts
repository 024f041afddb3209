import { rmSync } from 'node:fs'
import { join } from 'node:path'
import * as kafka from '@trimaran/test-support/kafka-import/kafka-node'
import { expect, test } from 'vitest'
import { hasKcat } from '../../support/kcat.ts'
import { checkAllPaths, type Logs, startNode } from './paths.ts'
import { kafkaJsWriter } from './writers.ts'

/** Imitates a Kafka node that was killed, so that the indexes are rebuilt from the batches. */
function writeLogDirectory(logs: Logs): string {
  const directory = kafka.temporaryDirectory()
  kafka.formatDirectory(directory)
  rmSync(join(directory, '.kafka_cleanshutdown'))
  const topics = [...logs.keys()].flatMap(name => kafka.topic(name, [1], { leaderEpoch: 0 }))
  const values = [kafka.broker(1, [kafka.idOf(directory)]), ...topics]
  kafka.writeMetadataLog(directory, [{ epoch: 1, values }])
  for (const [name, log] of logs) {
    kafka.writePartition(directory, name, [])
    const segment = Buffer.concat(log.map(each => each.bytes))
    kafka.writeFiles(join(directory, `${name}-0`), { [kafka.firstSegment]: segment })
  }
  return directory
}

test.runIf(hasKcat)(
  'the batches of kafkajs survive mirror, back, import, compaction, tiering and restore',
  async () => {
    const cluster = await startNode()
    async function stop(logs: Logs): Promise<string> {
      await cluster.stop()
      return writeLogDirectory(logs)
    }
    const origin = { bootstrapServers: cluster.bootstrapServers, stop }
    expect(await checkAllPaths(origin, [kafkaJsWriter])).toEqual({
      'kafkajs-plain': 24,
      'kafkajs-idempotent': 24,
      'kafkajs-transactional': 12,
    })
  },
  120_000,
)
