import { join } from 'node:path'
import { checkHistory } from '@trimaran/chaos/history'
import { HistoryFile, readHistory } from '@trimaran/chaos/history-file'
import { prepareGroups, removeGroups } from '@trimaran/chaos/load/groups'
import { Load } from '../../chaos/src/load/load.ts'
import { singleTopic } from '@trimaran/chaos/load/topics'
import { expect, onTestFinished, test } from 'vitest'
import { verdictLines } from '../src/commands/chaos-verdict.ts'
import { scratchDirectory, sharedCluster } from '@trimaran/test-support/cli/fixtures'

const { cluster, client } = await sharedCluster(1)
const path = join(scratchDirectory(), 'history.jsonl')

test('the groups of a chaos load consume everything, pass the checks and are cleaned up', async () => {
  const topic = 'chaos-test'
  await cluster.createTopic({ name: topic, partitions: 2 })
  // Classic groups take seconds to rebalance.
  // test-cluster/faults/chaos/group-types.extended.test.ts covers all three types.
  const groups = (await prepareGroups(client, topic)).filter(type => type !== 'classic')
  const file = new HistoryFile(path)
  const load = new Load({
    bootstrapServers: cluster.bootstrapServers,
    topics: singleTopic(topic, 2, {}),
    producers: 1,
    consumers: 0,
    acks: -1,
    recordsPerSecond: 500,
    transactions: false,
    groups,
    seed: 1,
    file,
  })
  onTestFinished(() => load.close())
  load.start()
  await expect.poll(() => load.counters.readCount, { timeout: 20_000 }).toBeGreaterThan(200)
  expect(await load.finish()).toEqual([])
  file.close()

  const history = await readHistory(path)
  const options = { countLeaderAcks: false }
  expect(verdictLines(checkHistory(history, options), path, options).join('\n')).toMatch(
    /Every promise was kept[^]*consumer +\d+ records read, \d+ commits in [^]*share +\d+ records read, \d+ acknowledgements/,
  )
  history.deliveries.length = 0
  expect(checkHistory(history, options).anomalies).toEqual({
    unconsumed: load.counters.acknowledgedCount,
  })
  await removeGroups(client, topic, groups)
  expect(cluster.groupIds()).toEqual([])
})
