/**
 * Compares producing over HTTP with `trimaran perf produce` on one node, and measures the node's
 * memory while far more large requests arrive than it admits.
 */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { Agent, request } from 'node:http'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { allocatePorts } from '@trimaran/test-support/ports'
import { runOk } from '../../support/run.ts'
import { buildPackage, root } from './builds.ts'
import { BulkNode } from './bulk/bulk-node.ts'
import { peakMegabytes } from './processes.ts'

const ratioMin = 0.25
const recordsPerRequest = 100
const connectionCount = 16
const roundSeconds = 3
const roundCount = 3
const memoryLimitBytes = 512 << 20

/** An order with ten-digit IDs, padded with line items to about this size. */
function order(sizeBytes: number): string {
  const item = { sku: 'SKU-1234567890', quantity: 2, price: 19.99 }
  const items = Array.from({ length: Math.floor((sizeBytes - 50) / 50) }, () => item)
  return JSON.stringify({ id: 1_234_567_890, customer: 'customer-42', items })
}

const bodyOf = (value: string, count: number): Buffer =>
  Buffer.from(`{"records":[${Array<string>(count).fill(`{"value":${value}}`).join()}]}`)

const median = (numbers: readonly number[]): number =>
  numbers.toSorted((a, b) => a - b)[numbers.length >> 1] ?? Number.NaN

/** Returns the requests per second whose records were all acknowledged. Only 503 is tolerated. */
async function postRepeatedly(url: string, body: Buffer, connections: number): Promise<number> {
  const agent = new Agent({ keepAlive: true })
  const headers = { 'content-type': 'application/vnd.kafka.json.v2+json' }
  const post = (): Promise<boolean> =>
    new Promise((resolve, reject) => {
      const outgoing = request(url, { method: 'POST', agent, headers }, response => {
        let text = ''
        response.on('data', (chunk: Buffer) => (text += chunk.toString('latin1')))
        response.on('end', () => {
          if (response.statusCode === 503) resolve(false)
          else if (response.statusCode === 200 && !text.includes('"offset":null')) resolve(true)
          else reject(new Error(`the proxy responded with ${text.slice(0, 300)}`))
        })
      })
      outgoing.on('error', reject).end(body)
    })
  const startMs = performance.now()
  let count = 0
  const client = async (): Promise<void> => {
    while (performance.now() - startMs < roundSeconds * 1000) if (await post()) count++
  }
  await Promise.all(Array.from({ length: connections }, client)).finally(() => agent.destroy())
  return (count * 1000) / (performance.now() - startMs)
}

const print = (line: string): void => void process.stdout.write(`${line}\n`)

interface Setup {
  readonly node: BulkNode
  readonly main: string
  readonly directory: string
  /** The URL of the proxy's topics. */
  readonly url: string
}

async function withNode<T>(
  main: string,
  settings: Record<string, string>,
  work: (setup: Setup) => Promise<T>,
): Promise<T> {
  const directory = mkdtempSync(join(tmpdir(), 'trimaran-bench-'))
  const port = await allocatePorts()
  const listener = `http://127.0.0.1:${port + 3}`
  const node = new BulkNode({
    main,
    port,
    dataDirectory: join(directory, 'data'),
    settings: { ...settings, 'rest.proxy.listener': listener },
    hasRegistry: false,
  })
  try {
    await node.untilReady()
    return await work({ node, main, directory, url: `${listener}/topics` })
  } finally {
    await node.stop()
    rmSync(directory, { recursive: true, force: true })
  }
}

async function compareRates(
  { node, main, directory, url }: Setup,
  value: string,
): Promise<boolean> {
  const trimaran = (...args: string[]) =>
    runOk(process.execPath, [main, ...args, '-b', node.bootstrapServers])
  const file = join(directory, 'payload')
  writeFileSync(file, `${value}\n`)
  const body = bodyOf(value, recordsPerRequest)
  const [native, proxied] = [[], []] as [number[], number[]]
  // The first round warms up the node. Deleting each topic bounds the disk space.
  for (let round = 0; round <= roundCount; round++) {
    const topic = `orders-${value.length}-${round}`
    await trimaran('topics', 'create', topic, '-p', '1')
    const load = ['--payload-file', file, '--warm-up', '1', '--duration', `${roundSeconds}`]
    const { stdout } = await trimaran('perf', 'produce', topic, ...load, '--json')
    native.push((JSON.parse(stdout) as { recordsPerSecond: number }).recordsPerSecond)
    proxied.push(
      recordsPerRequest * (await postRepeatedly(`${url}/${topic}`, body, connectionCount)),
    )
    await trimaran('topics', 'delete', topic)
  }
  const [perf, http] = [median(native.slice(1)), median(proxied.slice(1))]
  print(
    `JSON records of ${value.length} B: HTTP ${http.toFixed(0)}/s, perf produce ${perf.toFixed(0)}/s, ratio ${(http / perf).toFixed(2)} (target ${ratioMin})`,
  )
  return http / perf >= ratioMin
}

async function measureMemory({ node, url }: Setup): Promise<boolean> {
  await postRepeatedly(`${url}/large`, bodyOf(order(1024), 3500), 256)
  const peakMb = peakMegabytes([node.pid])
  print(`Peak memory with 256 concurrent requests of 3.6 MB: ${peakMb.toFixed(0)} MB of 512 MiB`)
  return peakMb * 1e6 < memoryLimitBytes
}

export async function runRestProxy(): Promise<number> {
  const main = join(await buildPackage(root), 'main.js')
  const outcomes = await withNode(main, {}, async setup => [
    await compareRates(setup, order(1024)),
    await compareRates(setup, order(100)),
  ])
  const limited = { 'memory.limit.bytes': String(memoryLimitBytes) }
  outcomes.push(await withNode(main, limited, measureMemory))
  return outcomes.includes(false) ? 1 : 0
}
