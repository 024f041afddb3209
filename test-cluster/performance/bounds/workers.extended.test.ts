import { join } from 'node:path'
import { Producer, withClient } from '@trimaran/client'
import { runConsume, runProduce } from 'trimaran/perf'
import { expect, onTestFinished, test } from 'vitest'
import { docker, hasDocker } from '../../support/docker.ts'
import { allocatePorts } from '@trimaran/test-support/ports'
import { runOk } from '../../support/run.ts'
import { hasS3Server, S3Server, s3Settings } from '../../support/s3-server.ts'

const root = join(import.meta.dirname, '../../..')
const main = join(root, 'generated/bin/trimaran')
/** The Helm chart's minimum. */
const limitMiB = 512
const eventually = { timeout: 90_000, interval: 1000 }

/** The node finds its limit in the container's cgroup, and the kernel kills it beyond that. */
async function startNode() {
  await runOk(process.execPath, [join(root, 'scripts/package/main.ts')], { timeoutMs: 200_000 })
  const s3 = await S3Server.start('minio')
  onTestFinished(s3.stop)
  const port = await allocatePorts()
  const [broker, node, http, registry] = [0, 1, 2, 3].map(at => `127.0.0.1:${port + at}`)
  const settings = Object.entries({
    ...s3Settings(s3.access),
    'log.dirs': '/var/tmp/data',
    listeners: `PLAINTEXT://${broker}`,
    'node.listener': node,
    'http.listener': http,
    'schema.registry.listener': `http://${registry}`,
    'console.anonymous.write': 'true',
    'remote.log.manager.task.interval.ms': '500',
    'log.retention.check.interval.ms': '500',
  }).flatMap(([key, value]) => ['-o', `${key}=${value}`])
  const name = `trimaran-workers-${port}`
  const options = `-d --name ${name} --network host --memory ${limitMiB}m --memory-swap ${limitMiB}m`
  onTestFinished(async () => void (await docker('rm', '-f', name)))
  const command = ['node:26-bookworm-slim', 'node', main, 'start', ...settings]
  await docker('run', ...options.split(' '), '-v', `${root}:${root}:ro`, ...command)
  await expect.poll(async () => (await fetch(`http://${http}/readyz`)).ok, eventually).toBe(true)
  return { name, broker, http: `http://${http}`, registry: `http://${registry}` }
}

async function register(url: string, subject: string, schema: object, schemaType = 'AVRO') {
  const body = JSON.stringify({ schemaType, schema: JSON.stringify(schema) })
  return (await fetch(`${url}/subjects/${subject}/versions`, { method: 'POST', body })).json()
}

/** Grows one schema, and then the registry, until each is rejected. */
async function fillRegistry(url: string): Promise<void> {
  const nullable = { anyOf: [{ type: 'string' }, { type: 'null' }] }
  const wide = (count: number) => {
    const entries = Array.from({ length: count * 1000 }, (_, at) => [`p${at}`, nullable])
    const schema = { additionalProperties: false, properties: Object.fromEntries(entries) }
    return register(url, 'wide', schema, 'JSON')
  }
  const long = (count: number) =>
    register(url, `long${count}`, { type: 'int', note: `€${count}`.padEnd(500_000) })
  for (const add of [wide, long]) {
    let count = 1
    while ((await add(count)).id !== undefined) count++
    expect(count).toBeGreaterThan(5)
    expect((await add(count)).message).toContain('memory.limit.bytes')
  }
}

async function produceAvro(bootstrapServer: string, id: number): Promise<void> {
  await withClient({ bootstrapServer }, async client => {
    const producer = new Producer(client, { topic: 'avro', acks: -1, onDelivery: () => {} })
    await producer.open()
    for (let at = 0; at < 1000; at++)
      await producer.send({ key: null, value: Buffer.of(0, 0, 0, 0, id, 0) })
    await producer.flush()
  })
}

test(
  'the registry, the console and tiering fit in one container together',
  { timeout: 600_000 },
  async ({ skip }) => {
    skip(!hasDocker || !hasS3Server)
    const { name, broker, http, registry } = await startNode()
    const cli = async (line: string) =>
      (await runOk(process.execPath, [main, ...line.split(' '), '-b', broker])).stdout
    await cli(
      'topics create load -p 4 -c remote.storage.enable=true -c segment.bytes=8388608 -c local.retention.bytes=1',
    )
    await cli('topics create avro')
    const { id } = await register(registry, 'avro-value', {
      type: 'enum',
      name: 'State',
      symbols: ['DECODED'],
    })
    await produceAvro(broker, id)
    const get = async (path: string) => (await fetch(`${http}/api/v1/${path}`)).text()
    const browse = async () => {
      for (let round = 0; round < 5; round++) {
        expect(await get('records?topic=avro')).toContain('DECODED')
        await get('records?topic=load&order=oldest')
        expect(await (await fetch(`${registry}/schemas?limit=20`)).json()).toHaveProperty('0.id')
      }
    }
    const load = { bootstrapServers: broker, workers: 1, numRecords: 2000 }
    const produce = () =>
      runProduce({
        ...load,
        topic: 'load',
        producers: 16,
        batchBytes: 1_000_000,
        recordSizeBytes: 100_000,
      })
    await Promise.all([produce(), fillRegistry(registry), browse()])
    await expect
      .poll(() => cli('tier status load --json'), eventually)
      .toMatch(/"tieredEndOffset": ?[1-9]/)
    const reading = {
      ...load,
      topics: ['load'],
      fromBeginning: true,
      group: 'readers',
      numRecords: 4000,
    }
    const [consumed] = await Promise.all([runConsume(reading), produce(), browse()])
    expect(consumed.totalRecords).toBeGreaterThanOrEqual(4000)
    const status = await docker('exec', name, 'cat', '/proc/1/status')
    const peakMiB = Math.round(Number(/VmHWM:\s*(\d+)/.exec(status)[1]) / 1024)
    console.log(`peak ${peakMiB} MiB of ${limitMiB} MiB`)
    expect(peakMiB).toBeLessThan(limitMiB)
    expect(await docker('logs', name)).not.toContain('failed, restarting')
  },
)
