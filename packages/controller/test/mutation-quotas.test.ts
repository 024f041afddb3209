import { errorCodes } from '@trimaran/protocol'
import { expect, test } from 'vitest'
import { TestCluster } from '@trimaran/test-support/controller/harness'

const { NONE, THROTTLING_QUOTA_EXCEEDED, TOPIC_ALREADY_EXISTS } = errorCodes
const client = { user: 'alice', clientId: 'app', isStrict: true }

/** Each user may change one partition a second, and 11 at once. */
async function limited() {
  const cluster = await TestCluster.of([1], { config: { formatVersions: () => new Map([[1, 2]]) } })
  const entity = [{ entityType: 'user', entityName: null }]
  const changes = [{ key: 'controller_mutation_rate', value: '1' }]
  await cluster.request('alterClientQuotas', {
    validateOnly: false,
    entries: [{ entity, changes }],
  })
  const create = (counts: Record<string, number>, rest: object = {}) =>
    cluster.request('createTopics', {
      validateOnly: false,
      client,
      topics: Object.entries(counts).map(([name, partitionCount]) => {
        return { name, partitionCount, replicationFactor: 1, assignments: [], configs: [] }
      }),
      ...rest,
    })
  return { cluster, create }
}

const reported = ({ topics, throttleTimeMs }) => [
  topics.map(each => each.errorCode),
  throttleTimeMs,
]

test('a topic of any size is accepted within the quota, and the next is rejected until the quota recovers', async () => {
  const { cluster, create } = await limited()
  expect(reported(await create({ a: 13, b: 1 }))).toEqual([[NONE, THROTTLING_QUOTA_EXCEEDED], 2000])
  expect(cluster.image.topicsByName.has('b')).toBe(false)
  const topics = [{ name: 'a', topicId: null, count: 14, assignments: null }]
  for (const kind of ['createPartitions', 'deleteTopics']) {
    const response = await cluster.request(kind, { topics, client, validateOnly: false })
    expect(reported(response)).toEqual([[THROTTLING_QUOTA_EXCEEDED], 2000])
  }
  expect(cluster.image.topicsByName.get('a')?.partitions).toHaveLength(13)
  expect(reported(await create({ c: 1 }, { client: { ...client, user: 'bob' } }))).toEqual([
    [NONE],
    0,
  ])
  await cluster.clock.run(2000)
  expect(reported(await create({ b: 1 }))).toEqual([[NONE], 0])
})

test('a client of an older version is served and throttled', async () => {
  const { create } = await limited()
  const response = await create({ a: 13, b: 1 }, { client: { ...client, isStrict: false } })
  expect(reported(response)).toEqual([[NONE, NONE], 3000])
})

test('what fails or is only validated does not count', async () => {
  const { create } = await limited()
  await create({ a: 1 })
  await create({ b: 100 }, { validateOnly: true })
  expect(reported(await create({ a: 100, b: 1 }))).toEqual([[TOPIC_ALREADY_EXISTS, NONE], 0])
})
