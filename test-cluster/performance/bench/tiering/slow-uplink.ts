import { once } from 'node:events'
import { type AddressInfo, connect, createServer } from 'node:net'
import { pipeline } from 'node:stream'
import { setTimeout as sleep } from 'node:timers/promises'

const host = '127.0.0.1'

/** Starts a TCP proxy whose connections share one rate limit toward the endpoint. */
export async function startSlowUplink(endpoint: string, megabitsPerSecond: number) {
  let busyUntilMs = 0
  async function* throttle(source: AsyncIterable<Buffer>): AsyncIterable<Buffer> {
    for await (const bytes of source) {
      busyUntilMs =
        Math.max(busyUntilMs, performance.now()) + bytes.length / (125 * megabitsPerSecond)
      yield await sleep(Math.max(0, busyUntilMs - performance.now()), bytes)
    }
  }
  const server = createServer({ noDelay: true }, client => {
    const upstream = connect({ host, port: Number(new URL(endpoint).port), noDelay: true })
    pipeline(client, throttle, upstream, client, () => upstream.destroy())
  })
  await once(server.listen(0, host), 'listening')
  const { port } = server.address() as AddressInfo
  return { endpoint: `http://${host}:${port}`, close: () => server.close() }
}
