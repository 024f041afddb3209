/** Measures the schema registry's startup cost, lookup rate, load cost and effect on the broker. */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { connect } from 'node:net'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { assert, must } from '@trimaran/common'
import { apis } from '@trimaran/protocol'
import { Producer, withClient } from '@trimaran/client'
import { median } from '@trimaran/chaos/history'
import { allocatePorts } from '@trimaran/test-support/ports'
import { runOk } from '../../support/run.ts'
import { buildPackage, root } from './builds.ts'
import { withConnection } from './client.ts'
import { TrimaranCluster } from './cluster.ts'
import { inProcessScript } from './lifecycle.ts'
import { peakMegabytes, resetPeakMemory, residentMegabytes } from './processes.ts'
import { formatConditions } from './report.ts'
import { readConditions } from './results.ts'

const lookupConnections = 16
const lookupRoundMs = 2000

/** Prints two measurements and returns their ratio. */
function compare(name: string, value: number, baseline: number): number {
  const ratio = value / baseline
  process.stdout.write(
    `${name}: ${value.toFixed(0)} / ${baseline.toFixed(0)} = ${ratio.toFixed(2)}\n`,
  )
  return ratio
}

/** Alternates between two measurements, and returns the median of each. */
async function alternate(
  rounds: number,
  measure: (isBaseline: boolean) => Promise<number>,
): Promise<[number, number]> {
  const [values, baselines]: [number[], number[]] = [[], []]
  for (let round = 0; round < rounds; round++) {
    values.push(await measure(false))
    baselines.push(await measure(true))
  }
  return [median(values), median(baselines)]
}

async function measureStartup(built: string): Promise<number> {
  const entry = pathToFileURL(join(built, 'index.js')).href
  const times = await alternate(15, async isBaseline => {
    const script = inProcessScript({ nodes: 3, registry: !isBaseline })
    return Number((await runOk(process.execPath, ['-e', script, 'start-cluster', entry])).stdout)
  })
  return compare('Import and startCluster, on / off (ms)', ...times)
}

/** Uses raw sockets, because an HTTP client would be slower than either server. */
async function lookupsPerSecond(port: number): Promise<number> {
  const request = 'GET /schemas/ids/1 HTTP/1.1\r\nHost: localhost\r\n\r\n'
  const endMs = performance.now() + lookupRoundMs
  let count = 0
  const sockets = Array.from({ length: lookupConnections }, () => connect(port, '127.0.0.1'))
  for (const socket of sockets) {
    socket.write(request)
    socket.on('data', (response: Buffer) => {
      assert(response.toString('latin1', 9, 12) === '200', 'a lookup failed')
      count += 1
      if (performance.now() < endMs) socket.write(request)
      else socket.destroy()
    })
  }
  await Promise.all(sockets.map(socket => once(socket, 'close')))
  return (count * 1000) / lookupRoundMs
}

const bareServerScript = `
const server = require('node:http').createServer((_, response) => response.end(process.argv[1]))
server.listen(0, '127.0.0.1', () => console.log(String(server.address().port)))`

async function call(url: string, body?: unknown, method = 'POST'): Promise<string> {
  const response = await fetch(
    url,
    body === undefined ? {} : { method, body: JSON.stringify(body) },
  )
  const text = await response.text()
  assert(response.ok, `${url} failed: ${text}`)
  return text
}

async function measureLookups(url: string): Promise<number> {
  const bare = spawn(process.execPath, ['-e', bareServerScript, await call(`${url}/schemas/ids/1`)])
  try {
    const [barePort] = (await once(bare.stdout, 'data')) as [Buffer]
    const rates = await alternate(5, isBaseline =>
      lookupsPerSecond(Number(isBaseline ? barePort.toString() : new URL(url).port)),
    )
    return compare('Lookups by ID, registry / node:http (per second)', ...rates)
  } finally {
    bare.kill()
  }
}

function avroSchema(fieldCount: number, doc: string): string {
  const fields = Array.from({ length: fieldCount }, (_, at) => ({
    name: `field${at}`,
    type: 'string',
  }))
  return JSON.stringify({ type: 'record', name: 'Event', doc, fields })
}

/** Adds versions to the topic, restarts the node, and measures its first request. */
async function measureLoad(cluster: TrimaranCluster, url: string, firstId: number, lastId: number) {
  await withClient({ bootstrapServer: cluster.bootstrapServers }, async client => {
    const producer = new Producer(client, {
      topic: '_schemas',
      acks: -1,
      onDelivery: ({ error }) => assert(error === null, `cannot write a version: ${error}`),
    })
    await producer.open()
    for (let id = firstId; id <= lastId; id++) {
      const name = { subject: `subject${Math.floor(id / 10)}`, version: (id % 10) + 1 }
      await producer.send({
        key: Buffer.from(JSON.stringify({ keytype: 'SCHEMA', ...name, magic: 1 })),
        value: Buffer.from(JSON.stringify({ ...name, id, schema: avroSchema(15, String(id)) })),
      })
    }
    await producer.flush()
  })
  await cluster.restart(1)
  await cluster.whenHealed()
  // Start the worker first, so that its fixed cost does not flatter the ratio.
  await call(`${url}/schemas/types`)
  const [before, startMs] = [residentMegabytes(cluster.pids), performance.now()]
  resetPeakMemory(cluster.pids)
  await call(`${url}/schemas/ids/${lastId}`)
  return { ms: performance.now() - startMs, megabytes: peakMegabytes(cluster.pids) - before }
}

/** Returns the slowest Kafka response during a long compatibility check, relative to the check. */
async function measureStall(cluster: TrimaranCluster, url: string): Promise<number> {
  for (let version = 1; version <= 15; version++)
    await call(`${url}/subjects/large/versions`, { schema: avroSchema(15_000, String(version)) })
  await call(`${url}/config/large`, { compatibility: 'FULL_TRANSITIVE' }, 'PUT')
  const schema = avroSchema(15_000, 'next')
  return withConnection(cluster.addresses, async broker => {
    const times = { startMs: performance.now(), checkMs: 0, slowestMs: 0 }
    const check = call(`${url}/compatibility/subjects/large/versions`, { schema }).finally(() => {
      times.checkMs = performance.now() - times.startMs
    })
    while (times.checkMs === 0) {
      const sentMs = performance.now()
      await broker.request(apis.metadata, { topics: [], allowAutoTopicCreation: false })
      times.slowestMs = Math.max(times.slowestMs, performance.now() - sentMs)
    }
    await check
    return compare(
      'Slowest Kafka response / compatibility check (ms)',
      times.slowestMs,
      times.checkMs,
    )
  })
}

/** Returns the exit code, which is 1 if a target is missed. */
export async function runRegistry(): Promise<number> {
  process.stdout.write(`${formatConditions(readConditions())}\n`)
  const built = await buildPackage(root)
  const startup = await measureStartup(built)
  const main = join(built, 'bin/trimaran')
  const cluster = new TrimaranCluster({
    main,
    port: await allocatePorts(),
    nodes: 1,
    hasRegistry: true,
  })
  try {
    await cluster.launch()
    const url = must(cluster.registryUrls[0], 'the node must have a registry')
    await call(`${url}/subjects/first/versions`, { schema: avroSchema(15, 'first') })
    const lookups = await measureLookups(url)
    const small = await measureLoad(cluster, url, 2, 5000)
    const large = await measureLoad(cluster, url, 5001, 50_000)
    const growth = Math.max(
      compare('Load time, 50,000 / 5,000 versions (ms)', large.ms, small.ms),
      compare('Memory growth, 50,000 / 5,000 versions (MB)', large.megabytes, small.megabytes),
    )
    const stall = await measureStall(cluster, url)
    return startup <= 1.3 && lookups >= 0.5 && growth <= 13 && stall <= 0.2 ? 0 : 1
  } finally {
    await cluster.stop()
  }
}
