import { execFileSync } from 'node:child_process'
import * as fs from 'node:fs'
import { join } from 'node:path'
import { errorCodes } from '@trimaran/protocol'
import { allocatePorts } from '@trimaran/test-support/ports'
import { scratchDirectory } from '@trimaran/test-support/scratch'
import { KafkaClient } from '@trimaran/test-support/server/kafka-client'
import { killNodes, NodeProcess } from '@trimaran/test-support/server/node-process'
import { afterEach, expect, test } from 'vitest'

const scratch = scratchDirectory()
afterEach(killNodes)

const names = ['first', 'hung', 'unmounted', 'outdated']
const at = (...parts) => join(scratch, ...parts)
const polling = { timeout: 60_000, interval: 100 }

async function withClient(port, use) {
  const client = new KafkaClient(port)
  return use(client).finally(() => client.close())
}

test.skipIf(process.platform === 'win32')(
  'directories that were hung or unmounted at startup come online, but an outdated copy does not',
  async () => {
    const port = await allocatePorts()
    const settings = {
      listeners: `PLAINTEXT://127.0.0.1:${port},CONTROLLER://127.0.0.1:${port + 1000}`,
      'log.dirs': names.map(name => at(name)).join(),
      'replica.lag.time.max.ms': '3000',
    }
    const start = async () => {
      const node = new NodeProcess(settings, { KAFKA_CREATE_TOPICS: 'orders:4:1' })
      await node.logged('node started')
      return node
    }
    const produce = (partition, value) =>
      withClient(port, async client => (await client.produce('orders', partition, value)).errorCode)
    const writeAndStop = async value => {
      const node = await start()
      for (const partition of names.keys())
        await expect.poll(() => produce(partition, value), polling).toBe(errorCodes.NONE)
      node.child.kill('SIGTERM')
      expect(await node.exited).toBe(0)
    }
    await writeAndStop('a')
    fs.cpSync(at('outdated'), at('copy'), { recursive: true })
    await writeAndStop('b')
    const [first, hung, unmounted, outdated] = names.map(name =>
      [...names.keys()].find(partition => fs.existsSync(at(name, `orders-${partition}`))),
    )
    const read = partition =>
      withClient(port, async client => (await client.consume('orders', partition)).values.join(''))

    fs.renameSync(at('unmounted'), at('away'))
    fs.renameSync(at('outdated'), at('current'))
    // Reading a named pipe blocks like a hung disk, until its writer closes it.
    const checkpoint = at('hung', 'recovery-point-offset-checkpoint')
    fs.renameSync(checkpoint, at('checkpoint'))
    execFileSync('mkfifo', [checkpoint])
    const writer = fs.openSync(checkpoint, 'r+')
    const node = await start()
    const logged = msg => node.lines.filter(line => line.msg === msg)
    await expect.poll(() => logged('log directory is offline').length, polling).toBe(3)
    await expect.poll(() => produce(first, 'c'), polling).toBe(errorCodes.NONE)

    fs.renameSync(at('checkpoint'), checkpoint)
    fs.closeSync(writer)
    fs.renameSync(at('away'), at('unmounted'))
    fs.renameSync(at('copy'), at('outdated'))
    await expect.poll(() => logged('log directory is offline').length, polling).toBe(4)
    expect(JSON.stringify(logged('log directory is offline')[3])).toContain('an outdated copy')
    for (const partition of [hung, unmounted])
      await expect.poll(() => read(partition), polling).toBe('ab')
    expect(await read(first)).toBe('abc')
    expect(await produce(hung, 'c')).toBe(errorCodes.NONE)
    expect(await produce(outdated, 'c')).not.toBe(errorCodes.NONE)
    expect(logged('restarting the node to bring a log directory online')).toHaveLength(1)
    node.child.kill('SIGTERM')
    expect(await node.exited).toBe(0)
  },
  120_000,
)
