/** Runs the schema commands against `cluster up --registry`, without any client configuration. */
import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { scratchDirectory } from '@trimaran/test-support/cli/fixtures'
import { startTrimaran } from '@trimaran/test-support/cli/local-cli'
import { allocatePorts } from '@trimaran/test-support/ports'

const timeout = 120_000

describe.each(['--registry', '--registry --secure'])('cluster up %s', { timeout }, flags => {
  const cwd = scratchDirectory()
  const environment = { TRIMARAN_CONTEXTS_FILE: join(cwd, 'contexts.json') }
  const run = (line: string, input = '') =>
    startTrimaran(line.split(' '), { cwd, environment, input }).ended
  async function ok(line: string, input = ''): Promise<string> {
    const { code, stdout, stderr } = await run(line, input)
    if (code !== 0) throw new Error(`${line} exited with ${code}: ${stderr}`)
    return stdout
  }

  beforeAll(async () => {
    const port = await allocatePorts()
    await ok(`cluster up -d --nodes 1 --port ${port} --registry-port ${port + 10} ${flags}`)
    await ok('schemas register orders-value - --type avro', '"string"')
  }, timeout)
  afterAll(() => run('cluster down --wipe'), timeout)

  test('produce, consume and completion find the registry', async () => {
    await ok('produce orders --value-schema latest', '"a"')
    expect(await ok('consume orders -o earliest -e --decode-values')).toBe('"a"\n')
    expect(await ok('__complete zsh schemas show ord')).toBe('orders-value\t\n')
  })

  if (!flags.includes('--secure')) return

  test("a user's properties file replaces the admin credentials", async () => {
    const asBob = '--command-config .trimaran/cluster/secrets/bob.properties'
    expect(await ok(`schemas list ${asBob}`)).toBe('orders-value\n')
    expect(await run(`schemas delete orders-value ${asBob}`)).toMatchObject({
      code: 1,
      stderr: expect.stringContaining('403'),
    })
  })

  test('another registry receives no credentials', async () => {
    const server = createServer(({ headers }, response) => {
      response.end(JSON.stringify([headers.authorization ?? 'anonymous']))
    }).listen(0, '127.0.0.1')
    await once(server, 'listening')
    const list = `schemas list --registry http://127.0.0.1:${(server.address() as AddressInfo).port}`
    try {
      expect(await ok(list)).toBe('anonymous\n')
      expect(await ok(`${list} --command-config .trimaran/cluster/secrets/bob.properties`)).toBe(
        'anonymous\n',
      )
    } finally {
      server.close()
    }
  })
})
