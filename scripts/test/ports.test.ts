import { execFile } from 'node:child_process'
import { once } from 'node:events'
import { createServer } from 'node:net'
import { promisify } from 'node:util'
import { expect, test } from 'vitest'
import { allocatePorts } from '@trimaran/test-support/ports'

const rangesOf = first => [0, 1000, 2000, 3300].map(offset => first + offset)

test('allocations do not overlap, within a process or across processes', async () => {
  const own = await Promise.all(Array.from({ length: 4 }, allocatePorts))
  const helper = new URL('../../test-support/src/ports.ts', import.meta.url)
  const script = `const { allocatePorts } = await import(${JSON.stringify(helper)})
    console.log(JSON.stringify(await Promise.all(Array.from({ length: 8 }, allocatePorts))))`
  const { stdout } = await promisify(execFile)(process.execPath, ['-e', script])
  const ranges = [...own, ...JSON.parse(stdout)].flatMap(rangesOf)
  expect(new Set(ranges).size).toBe(48)
})

test('allocated ports can be bound, and are below the ephemeral range', async () => {
  for (const port of rangesOf(await allocatePorts()).flatMap(first => [first, first + 48])) {
    expect(port).toBeLessThan(32_768)
    const server = createServer().listen(port, '127.0.0.1')
    await once(server, 'listening')
    server.close()
  }
})
