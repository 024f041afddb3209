import { ShareConsumer } from 'trimaran/client'
import { expect, test, type Fixtures } from 'trimaran/vitest'
import { beforeEach } from 'vitest'
import { work } from './worker.ts'

const worker = { groupId: 'thumbnails', topics: ['jobs'], maxRecords: 1 }
const jobs = (...images: string[]) => images.map(image => ({ value: { image } }))

beforeEach<Fixtures>(async ({ cluster }) => {
  await cluster.createTopic({ name: 'jobs', partitions: 1 })
  // By default, a new share group starts at the end of its topics.
  await cluster.configureGroup('thumbnails', {
    'share.auto.offset.reset': 'earliest',
    'share.delivery.count.limit': 3,
  })
})

test('a slow job does not block other jobs in its partition', async ({ cluster }) => {
  await cluster.produce('jobs', ...jobs('huge', 'a', 'b', 'c'))
  const done: string[] = []
  const others = Promise.withResolvers<void>()
  for (const consumer of [1, 2].map(() => cluster.connect(ShareConsumer, worker))) {
    void work(consumer, async ({ image }) => {
      if (image === 'huge') await others.promise
      if (done.push(image) === 3) others.resolve()
    })
  }
  await cluster.until.consumed('thumbnails')
  expect(done).toEqual(['a', 'b', 'c', 'huge'])
})

test('a failing job is tried three times, and a malformed record never', async ({ cluster }) => {
  await cluster.produce('jobs', { value: 'not JSON' }, ...jobs('corrupt', 'a'))
  const attempts: string[] = []
  void work(cluster.connect(ShareConsumer, worker), ({ image }, attempt) => {
    attempts.push(`${image} ${attempt}`)
    if (image === 'corrupt') throw new Error('not an image')
  })
  await cluster.until.consumed('thumbnails')
  expect(attempts.toSorted()).toEqual(['a 1', 'corrupt 1', 'corrupt 2', 'corrupt 3'])
})

test('a job is redelivered if its leader dies before it is accepted', async ({ cluster }) => {
  await cluster.produce('jobs', ...jobs('a'))
  const started: string[] = []
  void work(cluster.connect(ShareConsumer, worker), async ({ image }) => {
    if (started.push(image) === 1) await cluster.kill(cluster.leaderOf('jobs', 0)!)
  })
  await cluster.until.consumed('thumbnails')
  expect(started).toEqual(['a', 'a'])
})
