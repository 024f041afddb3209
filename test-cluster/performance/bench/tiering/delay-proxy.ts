/**
 * A TCP proxy that delays requests but not responses. It runs in a worker thread, so that it does
 * not slow down a download on the benchmark's main thread.
 */
import { once } from 'node:events'
import { type AddressInfo, connect, createServer } from 'node:net'
import { parentPort, Worker, workerData } from 'node:worker_threads'

const host = '127.0.0.1'

export async function startDelayProxy(endpoint: string, delayMs: number) {
  const proxy = { port: Number(new URL(endpoint).port), delayMs }
  const worker = new Worker(import.meta.filename, { workerData: { proxy } })
  const [port] = (await once(worker, 'message')) as [number]
  return { endpoint: `http://${host}:${port}`, close: () => worker.terminate() }
}

function serve({ port, delayMs }: { port: number; delayMs: number }): void {
  const server = createServer({ noDelay: true }, client => {
    const upstream = connect({ host, port, noDelay: true })
    client.on('data', bytes => setTimeout(() => upstream.write(bytes), delayMs))
    upstream.pipe(client)
    upstream.on('error', () => client.destroy())
    for (const event of ['error', 'close']) client.on(event, () => upstream.destroy())
  })
  server.listen(0, host, () => parentPort?.postMessage((server.address() as AddressInfo).port, []))
}

const { proxy } = (workerData ?? {}) as { proxy?: Parameters<typeof serve>[0] }
if (proxy !== undefined) serve(proxy)
