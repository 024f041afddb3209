import { KafkaConnection } from '@trimaran/client'
import { expect, test, vi } from 'vitest'
import { ClusterLogs } from '../../src/cluster-logs.ts'
import { mirrorStatus } from '../../src/status.ts'
import { mirrorFactory } from '../cutover/clusters.ts'

const create = await mirrorFactory()

test.for([
  ['compact', 'equal', undefined],
  ['compact', 'different', 'truncated'],
  ['delete', 'equal', 'truncated'],
])(
  'a leader lacks the last copied epoch of a %s topic, whose records are %s: stop %s',
  async ([policy, content, kind]) => {
    const { name, context } = await create({ 'cleanup.policy': policy })
    const { requestVersion } = KafkaConnection.prototype
    using _epochs = vi
      .spyOn(KafkaConnection.prototype, 'requestVersion')
      .mockImplementation(async function (api, ...rest) {
        const response = await requestVersion.call(this, api, ...rest)
        if (api.name === 'OffsetForLeaderEpoch') response.topics[0].partitions[0].leaderEpoch--
        return response
      })
    const { records } = ClusterLogs.prototype
    using _records = vi.spyOn(ClusterLogs.prototype, 'records').mockImplementation(async function* (
      ...range
    ) {
      const isChanged = content === 'different' && this.side === 'source'
      for await (const each of records.call(this, ...range))
        yield isChanged ? { ...each, value: Buffer.from('other') } : each
    })
    const [{ partitions }] = (await mirrorStatus(context, [name])).topics
    expect([partitions[0].lag, partitions[0].stop?.kind]).toEqual([0, kind])
  },
)
