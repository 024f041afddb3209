import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import {
  apis,
  decodeResponse,
  encodeBatch,
  errorCodes,
  responseReader,
  privateApis,
} from '@trimaran/protocol'
import { allocatePorts } from '@trimaran/test-support/ports'
import { until } from '../../support/run.ts'
import { flipBit, listFiles } from './support/corruption.ts'
import { fetchRequest, RawClient, requestBytes } from './support/raw-client.ts'
import { Scene } from './support/scene.ts'

const MiB = 1024 * 1024
const topic = 'large'
const large = { maxBytes: 4 * MiB }

describe.each([true, false])('with zero.copy.enable=%s', isEnabled => {
  let scene, leader, client, path, segment
  const sentBytes = () => leader.metric('trimaran_log_zerocopy_bytesout_total')
  const unreadBytes = () => leader.metric('kafka_network_socketserver_unreadresponsebytes')
  const isSegment = ({ records }) => segment.equals(records)
  const countFetchedSegments = async (consumer, maxBytes) => {
    const request = fetchRequest(topic, { maxBytes })
    request.topics = Array.from({ length: 4 }, () => request.topics[0])
    const { responses } = await consumer.request(apis.fetch, 4, request)
    const records = Buffer.concat(responses.map(({ partitions }) => partitions[0].records))
    return records.length / segment.length
  }

  beforeAll(async () => {
    const settings = {
      'log.segment.bytes': String(4 * MiB),
      // On an overloaded machine, failure detection could move the leader during a test.
      'silence.detection.enable': 'false',
      'zero.copy.enable': String(isEnabled),
      'zero.copy.verify.interval.ms': '0',
    }
    scene = await Scene.open({ port: await allocatePorts(), settings })
    await scene.createTopic(topic, { partitions: 1 })
    leader = await scene.leaderOf(topic)
    client = await RawClient.connect(leader.ports.client)
    // More than the tail cache can hold.
    for (let at = 0; at < 50; at++) {
      const records = [{ value: Buffer.alloc(400_000, `${at},`), timestampMs: Date.now() }]
      const produced = await client.produce({ topic, partition: 0 }, encodeBatch({ records }))
      if (produced.errorCode !== errorCodes.NONE) throw new Error(`error ${produced.errorCode}`)
    }
    path = listFiles(join(leader.dataDirectory, `${topic}-0`), '.log')[0]
    segment = readFileSync(path)
  })
  afterAll(() => scene.close())

  test('a fetch returns the stored bytes, and the metrics show the path', async () => {
    expect(isSegment(await client.fetch(topic, large))).toBe(true)
    const isUsed = isEnabled && process.platform === 'linux'
    expect(await leader.metric('trimaran_log_zerocopy_enabled')).toBe(Number(isUsed))
    expect((await sentBytes()) > 0).toBe(isUsed)
    const selection = { topic, partition: 0 }
    const [rates] = (await client.request(privateApis.describeClientRates, 0, selection)).clients
    expect(rates.fetchBytesPerSecond / rates.fetchRequestsPerSecond).toBeCloseTo(segment.length)
  })

  test('incremental fetches with a large minimum size get a backlog without waiting', async () => {
    const request = fetchRequest(topic, { ...large, minBytes: 4 * MiB, maxWaitMs: 60_000 })
    const { sessionId } = await client.request(apis.fetch, 12, { ...request, sessionEpoch: 0 })
    const incremental = { ...request, topics: [], sessionId, sessionEpoch: 1 }
    const { responses } = await client.request(apis.fetch, 12, incremental)
    expect(isSegment(responses[0].partitions[0])).toBe(true)
  })

  test('a response that begins with records from memory stays within its limit', async () => {
    const request = fetchRequest(topic, large)
    request.topics.unshift(...fetchRequest(topic, { ...large, fetchOffset: 49 }).topics)
    const { responses } = await client.request(apis.fetch, 4, request)
    const [newest, oldest] = responses.map(({ partitions }) => partitions[0].records)
    expect(newest).toHaveLength(segment.length / 10)
    expect(segment.subarray(0, -newest.length).equals(oldest)).toBe(true)
  })

  test('a response has up to 4 MiB, or the requested size with zero-copy', async () => {
    const isUsed = isEnabled && process.platform === 'linux'
    // Slow reads shorten a response.
    await expect
      .poll(() => countFetchedSegments(client, 50 * MiB), { timeout: 20_000 })
      .toBe(isUsed ? 4 : 1)
    expect(await countFetchedSegments(client, 8 * MiB)).toBe(isUsed ? 2 : 1)
  })

  test('a paused consumer holds 4 MiB of a larger response', async () => {
    const consumer = await RawClient.connect(leader.ports.client)
    consumer.socket.pause()
    const request = fetchRequest(topic, { maxBytes: 50 * MiB })
    request.topics = Array.from({ length: 12 }, () => request.topics[0])
    for (let id = 0; id < 4; id++) consumer.send(requestBytes(apis.fetch, 4, request, id))
    await until('the response is counted', async () => (await unreadBytes()) > MiB)
    // A response that fits into its budget would be read into memory after 2 s.
    await sleep(2500)
    expect(await unreadBytes()).toBeLessThan(5 * MiB)
    consumer.destroy()
    await expect.poll(unreadBytes, { timeout: 20_000 }).toBe(0)
  })

  test('a consumer that stops reading delays no other, and later gets its responses in order', async () => {
    const slow = await RawClient.connect(leader.ports.client)
    slow.socket.pause()
    for (let id = 0; id < 12; id += 2) {
      slow.send(requestBytes(apis.fetch, 12, fetchRequest(topic, large), id))
      slow.send(requestBytes(apis.apiVersions, 0, {}, id + 1))
    }
    await until('the response is counted', async () => (await unreadBytes()) > MiB)
    expect(isSegment(await client.fetch(topic, large))).toBe(true)
    expect(await unreadBytes()).toBeLessThan(16 * MiB)
    slow.socket.resume()
    for (let id = 0; id < 12; id++) {
      const frame = await slow.frame()
      expect(frame.readInt32BE(0)).toBe(id)
      if (id % 2 === 1) continue
      const { body } = decodeResponse(apis.fetch, 12, responseReader(frame))
      expect(isSegment(body.responses[0].partitions[0])).toBe(true)
    }
    slow.destroy()
  })

  test('consumers that disconnect during a response leave no socket or memory behind', async () => {
    const socketCount = leader.socketDescriptorCount()
    for (let count = 0; count < 30; count++) {
      const leaving = await RawClient.connect(leader.ports.client)
      leaving.socket.once('data', () => leaving.socket.resetAndDestroy())
      leaving.send(requestBytes(apis.fetch, 12, fetchRequest(topic, large)))
      await leaving.closed
    }
    await until('the sockets are closed', () => leader.socketDescriptorCount() <= socketCount)
    await expect.poll(unreadBytes, { timeout: 20_000 }).toBe(0)
  })

  test('fetched bytes count against the consumer quota', async () => {
    const setQuota = remove => {
      const entity = [{ entityType: 'client-id', entityName: 'hostile' }]
      const ops = [{ key: 'consumer_byte_rate', value: 2 * MiB, remove }]
      const request = { entries: [{ entity, ops }], validateOnly: false }
      return client.request(apis.alterClientQuotas, 1, request)
    }
    await setQuota(false)
    const fetch = () => client.request(apis.fetch, 12, fetchRequest(topic, large))
    let count = 0
    while (count < 200 && (await fetch()).throttleTimeMs === 0) count++
    expect(count).toBeLessThan(200)
    await setQuota(true)
  })

  test('a flipped bit reaches no consumer, and the replica is repaired (F3)', async () => {
    flipBit(path, 1000)
    let response
    await until('the consumer is not throttled', async () => {
      const { responses } = await client.request(apis.fetch, 12, fetchRequest(topic, large))
      response = responses[0]?.partitions[0]
      return response !== undefined
    })
    expect(response.errorCode).toBe(errorCodes.KAFKA_STORAGE_ERROR)
    await expect.poll(() => readFileSync(path).equals(segment), { timeout: 60_000 }).toBe(true)
    await scene.expectHealthy()
    client.destroy()
  })
})
