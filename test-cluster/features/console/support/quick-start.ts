import { once } from 'node:events'
import { get } from 'node:http'
import { expect } from 'vitest'
import { apiOf } from '@trimaran/test-support/console/console-api'

/** Checks the console of the quick start as a user without a login. Leaves no topic behind. */
export async function expectQuickStartConsole(url: string): Promise<void> {
  const guest = apiOf(url, null)
  const topic = 'greetings'
  const timeout = 30_000
  expect(await guest.run('create-topic', { topic, partitions: 1 })).not.toHaveProperty('error')
  const input = { topic, partition: 0, value: { text: 'ahoy', encoding: 'text' } }
  await expect.poll(() => guest.run('produce', input), { timeout }).toHaveProperty('offset')
  await expect
    .poll(async () => JSON.stringify(await guest.lines('records', { topic })), { timeout })
    .toContain('ahoy')
  const large = { ...input, value: { text: 'x'.repeat(100_000), encoding: 'text' } }
  expect(await guest.run('produce', large)).toHaveProperty('offset')

  for (const headers of [{ origin: 'https://example.org' }, { 'x-forwarded-proto': 'https' }])
    expect((await guest.send('actions/produce', { input }, { headers })).status).toBe(403)
  for (const [host, status] of [
    ['example.org', 421],
    ['printer.local', 403],
  ] as const) {
    const record = `${url}/api/v1/record?topic=${topic}&partition=0&offset=0`
    const [response] = await once(get(record, { headers: { host } }), 'response')
    expect(response.resume().statusCode).toBe(status)
  }
  expect(await guest.run('delete-topic', { topic }, topic)).not.toHaveProperty('error')
}
