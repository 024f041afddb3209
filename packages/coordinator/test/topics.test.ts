import { Delta, emptyImage } from '@trimaran/metadata'
import { expect, test } from 'vitest'
import { metadataHash, invalidatesView, buildTopicsView } from '../src/modern/topics.ts'
import { SimTopics } from './world.ts'

const topicId = 'AAAAAAAAAAAAAAAAAAAAAQ'
const partition = (index: number) => ({
  kind: 'partition',
  topicId,
  partition: index,
  replicas: [1, 2],
  isr: [1, 2],
  addingReplicas: [],
  removingReplicas: [],
  leader: 1,
  leaderEpoch: 0,
  partitionEpoch: 0,
  recovering: false,
})
const unfenced = (brokerId: number) => [
  {
    kind: 'registerBroker',
    brokerId,
    brokerEpoch: brokerId,
    incarnationId: topicId,
    endpoints: [],
    nodeHost: 'host',
    nodePort: 1,
    rack: null,
    logDirs: [],
  },
  {
    kind: 'brokerChange',
    brokerId,
    brokerEpoch: brokerId,
    fenced: false,
    inControlledShutdown: null,
  },
]

test('a view of the topics is outdated by their creation, growth and deletion, and not by a new leader', () => {
  let image = emptyImage
  const outdates = (...records) => {
    const view = buildTopicsView(image)
    const delta = new Delta(image)
    for (const record of records) delta.replay(record)
    image = delta.apply(image.endOffset + 1)
    return invalidatesView(view, delta, image)
  }
  const deletion = brokerId => ({
    kind: 'replicaDeletion',
    topicId,
    topicName: 'orders',
    brokerId,
    partitions: [0, 1],
    state: 'started',
  })
  expect([
    outdates(...unfenced(1), ...unfenced(2)),
    outdates({ kind: 'topic', topicId, name: 'orders' }, partition(0)),
    outdates({ kind: 'partitionChange', topicId, partition: 0, leader: 2 }),
    outdates(partition(1)),
    outdates({ kind: 'removeTopic', topicId }, deletion(1), deletion(2)),
  ]).toEqual([false, true, false, true, true])
})

test('the metadata hash distinguishes all counts and ids, regardless of the order of names', () => {
  const topics = new SimTopics()
  const hashes = new Set([metadataHash(['a', 'b'], topics.view)])
  expect([...hashes]).toEqual([0])
  for (let count = 0; count < 1800; count++) {
    if (count === 900) topics.delete('a')
    topics.set('a', 1 + (count % 30))
    topics.set('b', 1 + (Math.floor(count / 30) % 30))
    hashes.add(metadataHash(['a', 'b'], topics.view))
  }
  expect(hashes.size).toBe(1801)
  expect([...hashes].every(Number.isSafeInteger)).toBe(true)
  expect(hashes).toContain(metadataHash(['b', 'missing', 'a'], topics.view))
})
