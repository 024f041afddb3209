import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { apis, errorCodes } from '@trimaran/protocol'
import { ClusterClient } from 'trimaran/client'
import { expect, onTestFinished, test } from 'vitest'
import { allocatePorts } from '@trimaran/test-support/ports'
import { hasRelease, extractRelease } from '../../release/upgrade/release.ts'
import {
  brokerUser,
  host,
  mechanism,
  passwordOf,
  SecuredCluster,
} from '../../release/upgrade/secured-cluster.ts'

const release = '565b1ec'
const currentMain = join(import.meta.dirname, '../../../packages/cli/src/main.ts')
const eventually = { timeout: 60_000 }

async function createSchemasTopic(cluster: SecuredCluster, brokerIds: number[]): Promise<void> {
  const client = new ClusterClient({
    bootstrapServers: cluster.bootstrapServers,
    security: {
      tls: { context: { ca: cluster.authority.certificate } },
      sasl: { mechanism, username: 'admin', password: passwordOf('admin') },
    },
  })
  onTestFinished(() => client.close())
  const topic = {
    name: '_schemas',
    numPartitions: -1,
    replicationFactor: -1,
    assignments: [{ partitionIndex: 0, brokerIds }],
    configs: [{ name: 'cleanup.policy', value: 'compact' }],
  }
  const request = { topics: [topic], timeoutMs: 30_000, validateOnly: false }
  expect((await client.request(apis.createTopics, request)).topics[0].errorCode).toBe(
    errorCodes.NONE,
  )
}

test(
  'the registry is read-only while release 0.3 leads its topic',
  { timeout: 600_000 },
  async ({ skip }) => {
    skip(!hasRelease(release))
    const scratch = mkdtempSync(join(tmpdir(), 'trimaran-registry-'))
    const cluster = new SecuredCluster(scratch, [1, 2])
    onTestFinished(async () => {
      await cluster.kill()
      rmSync(scratch, { recursive: true, force: true })
    })
    const url = `http://${host}:${await allocatePorts()}`
    const settings = { ...brokerUser('old'), 'allow.everyone.if.no.acl.found': 'true' }
    cluster.start(2, await extractRelease(release, scratch), settings)
    cluster.start(1, currentMain, { ...settings, 'schema.registry.listener': url })
    await cluster.whenHealed()
    await createSchemasTopic(cluster, [2, 1])

    const headers = { authorization: `Basic ${btoa(`admin:${passwordOf('admin')}`)}` }
    const send = async (path: string, init = {}) =>
      (await fetch(url + path, { headers, ...init })).json()
    const register = () =>
      send('/subjects/a/versions', { method: 'POST', body: JSON.stringify({ schema: '"int"' }) })
    expect(await register()).toEqual({
      error_code: 50_001,
      message: expect.stringMatching(/authoriz/i),
    })
    expect(await send('/subjects')).toEqual([])

    await cluster.stop(2)
    cluster.start(2, currentMain, settings)
    // The rejected write may have used up an ID.
    await expect.poll(register, eventually).toMatchObject({ version: 1 })
  },
)
