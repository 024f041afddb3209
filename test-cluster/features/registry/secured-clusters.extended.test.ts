/** The schema registry of secured test clusters, and of `cluster up --secure`. */
import { once } from 'node:events'
import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import http from 'node:http'
import https from 'node:https'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { describe, expect, onTestFinished, test } from 'vitest'
import { startCluster } from '../../../packages/testkit/src/local-cluster.ts'
import { allocatePorts } from '@trimaran/test-support/ports'
import { cliMain, run } from '../../support/run.ts'

/** Returns the HTTP status. */
async function register(url: string, schema: string, login): Promise<number> {
  const { ca, certificate: cert, key, username, password } = login
  const auth = password && `${username}:${password}`
  const request = (url.startsWith('https') ? https : http)
    .request(`${url}/subjects/orders/versions`, { method: 'POST', ca, cert, key, auth })
    .end(JSON.stringify({ schema }))
  const [response] = await once(request, 'response')
  await once(response.resume(), 'end')
  return response.statusCode
}

describe('a secured registry', { timeout: 120_000 }, () => {
  test.each(['SASL_SSL', 'SASL_PLAINTEXT', 'SSL'])(
    'applies ACLs, fails over and resets in a test cluster with %s',
    async protocol => {
      await using cluster = await startCluster({ registry: true, security: { protocol } })
      const url = cluster.registryUrl
      const alice = cluster.credentials('alice')
      expect(await register(url, '"int"', cluster.credentials('bob'))).toBe(403)
      expect(await register(url, '"int"', alice)).toBe(200)
      await cluster.kill(1)
      expect(await register(url, '"string"', alice)).toBe(409)
      await cluster.reset()
      expect(await register(url, '"string"', alice)).toBe(200)
    },
  )

  test('is kept by cluster up across restarts, and served by an added node', async () => {
    const port = await allocatePorts()
    const directory = mkdtempSync(join(tmpdir(), 'trimaran-registry-'))
    const cluster = (line: string) =>
      run(process.execPath, [cliMain, 'cluster', ...line.split(' '), '--dir', directory])
    onTestFinished(async () => {
      await cluster('down')
      rmSync(directory, { recursive: true })
    }, 60_000)
    const urls = [10, 11].map(offset => `https://127.0.0.1:${port + offset}`)
    const started = await cluster(`up -d -n 1 -p ${port} --secure --registry-port ${port + 10}`)
    expect(started).toMatchObject({ code: 0, stdout: expect.stringContaining(urls[0]) })
    const secret = (name: string) => readFileSync(join(directory, 'secrets', name), 'utf8')
    const [, password] = /sasl.password=(.*)/.exec(secret('alice.kcat'))
    const alice = { ca: secret('ca.pem'), username: 'alice', password }
    expect(await register(urls[0], '"int"', { ca: alice.ca })).toBe(401)
    expect(await register(urls[0], '"int"', alice)).toBe(200)
    expect((await cluster('up -d --no-registry')).stderr).toContain('stop the cluster first')
    await cluster('add')
    await cluster('down')
    expect(JSON.parse((await cluster('up -d --json')).stdout).registryUrls).toEqual(urls)
    expect(await register(urls[1], '"string"', alice)).toBe(409)
  })
})
