import { get, type IncomingMessage } from 'node:http'
import { text } from 'node:stream/consumers'
import { startCluster } from 'trimaran'
import { expect, test } from 'vitest'

/** Far more than socket buffers hold, so a download that is not read keeps its batch in memory. */
const valueBytes = 15_000_000

test('the console cancels its newest streams when they exceed its memory share', async () => {
  const config = { 'memory.limit.bytes': String(256 * 1024 * 1024) }
  await using cluster = await startCluster({ nodes: 1, console: true, config })
  await cluster.createTopic({ name: 'large', configs: { 'max.message.bytes': '16000000' } })
  await cluster.produce('large', { value: Buffer.alloc(valueBytes) })
  const query = 'topic=large&partition=0&offset=0&part=value'
  const url = `${cluster.consoleUrl}/api/v1/record/bytes?${query}`
  const open = () =>
    new Promise<IncomingMessage>((resolve, reject) => void get(url, resolve).on('error', reject))
  /** Returns the number of bytes, or the error that ended the download. */
  const finish = async (response: IncomingMessage) => {
    const lines = (await text(response))
      .split('\n')
      .filter(Boolean)
      .map(line => JSON.parse(line))
    const sizeBytes = lines.reduce((sum, line) => sum + atob(line.base64 ?? '').length, 0)
    return lines.at(-1).error ?? sizeBytes
  }

  const stalled = [await open(), await open(), await open(), await open()]
  // Four downloads fill the concurrency limit, until a cancellation frees a slot.
  const probe = async () => (await open()).destroy().statusCode
  await expect.poll(probe, { timeout: 30_000 }).not.toBe(429)
  const [oldest, ...others] = await Promise.all(stalled.map(finish))
  // The worker was not restarted, and no cancelled download looks complete.
  expect(oldest).toBe(valueBytes)
  const errors = new Set(others.filter(each => each !== valueBytes))
  expect([...errors]).toEqual([expect.stringContaining('memory.limit.bytes')])
}, 90_000)
