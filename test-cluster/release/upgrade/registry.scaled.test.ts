import { readLogTail } from '@trimaran/local-cluster/processes/node-log'
import { allocatePorts } from '@trimaran/test-support/ports'
import { scratchDirectory } from '@trimaran/test-support/scratch'
import { ClusterClient, Producer } from 'trimaran/client'
import { expect, onTestFinished, test } from 'vitest'
import { CliCluster } from '../../support/cli-cluster.ts'
import { MixedCluster, previousRelease as release } from './mixed-cluster.ts'
import { hasRelease, extractRelease } from './release.ts'

const scratch = scratchDirectory()
const eventually = { timeout: 30_000 }

async function request(url: string, body?: object) {
  const headers = { 'content-type': 'application/json' }
  const init = body && { method: 'POST', headers, body: JSON.stringify(body) }
  return (await fetch(url, init)).json()
}

test.skipIf(!hasRelease(release))(
  `the schemas and records of ${release} survive a rolling upgrade with the registry in use`,
  { timeout: 600_000 },
  async () => {
    const oldMain = await extractRelease(release, scratch)
    const cluster = new CliCluster({
      port: await allocatePorts(),
      hasRegistry: true,
      settings: { 'offsets.topic.num.partitions': '3' },
    })
    onTestFinished(() => cluster.destroy())
    await cluster.launch(oldMain)
    const mixed = new MixedCluster(cluster, oldMain)
    await cluster.createTopic('orders', 1)
    const client = new ClusterClient({ bootstrapServers: cluster.bootstrapServers })
    onTestFinished(() => client.close())
    const producer = new Producer(client, { topic: 'orders', acks: -1 })
    const schemasById = new Map<number, string>()

    // Registers a schema through each node, and then looks up all schemas on each node.
    const useRegistry = async (): Promise<void> => {
      for (const url of cluster.registryUrls) {
        const name = `s${schemasById.size}`
        const schema = JSON.stringify({ type: 'fixed', name, size: 1 })
        const register = () => request(`${url}/subjects/${name}/versions`, { schema })
        await expect.poll(register, eventually).toHaveProperty('id')
        const { id } = await register()
        expect([...schemasById.keys()]).not.toContain(id)
        schemasById.set(id, name)
        await producer.send({ key: null, value: Buffer.from(String(id)) }, 0)
      }
      await producer.flush()
      for (const url of cluster.registryUrls) {
        for (const [id, name] of schemasById) {
          const found = await request(`${url}/subjects/${name}/versions/1`)
          expect(found).toMatchObject({ id, schema: expect.stringContaining(`"${name}"`) })
        }
      }
    }
    const remaining = new Set(cluster.nodeIds)
    const findAffectedNode = () =>
      [...remaining].find(id =>
        readLogTail(cluster.directory, id, Infinity).includes('detached ArrayBuffer'),
      )
    while (remaining.size > 0) {
      if (findAffectedNode() === undefined) await useRegistry()
      const next = findAffectedNode() ?? Math.min(...remaining)
      await mixed.restartAs('new', next)
      remaining.delete(next)
    }
    await useRegistry()

    const consumed = await cluster.trimaran('consume', 'orders', '--from-beginning', '-e')
    expect(consumed.trimEnd().split('\n').map(Number)).toEqual([...schemasById.keys()])
    await expect
      .poll(() => cluster.trimaran('why').catch(String), { ...eventually, interval: 1000 })
      .toContain('The cluster is healthy')
    mixed.expectNoneDied()
  },
)
