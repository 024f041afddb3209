import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { apache, hasApacheKafka, apacheOutcome, rows } from '../../support/apache.ts'
import { ChildCluster, type NodeProcess } from '../../support/child-cluster.ts'
import { allocatePorts } from '@trimaran/test-support/ports'

const timeoutMs = 180_000
/** This node is only a controller. The other three are brokers as well. */
const controllerOnly = 4
const port = await allocatePorts()

describe.skipIf(!hasApacheKafka)(
  "Apache's tools with --bootstrap-controller",
  { timeout: timeoutMs },
  () => {
    let cluster: ChildCluster
    beforeAll(async () => {
      const options = { nodes: 4, port, settings: { 'default.replication.factor': '3' } }
      cluster = new ChildCluster({
        ...options,
        settingsOf: nodeId =>
          nodeId === controllerOnly
            ? { 'process.roles': 'controller', listeners: `CONTROLLER://127.0.0.1:${port + 14}` }
            : {},
      })
      for (const node of cluster.nodes) node.start()
      await cluster.whenHealed(cluster.nodes.filter(({ nodeId }) => nodeId !== controllerOnly))
    }, timeoutMs)
    afterAll(async () => cluster?.down())

    const controller = (node: NodeProcess): readonly [string, string] => [
      '--bootstrap-controller',
      `127.0.0.1:${node.ports.node}`,
    ]
    const request = async (
      nodeId: number,
      tool: string,
      ...args: readonly string[]
    ): Promise<string> => {
      const { stdout } = await apache(tool, [...controller(cluster.node(nodeId)), ...args])
      return stdout
    }
    /** kafka-cluster requires its subcommand first. */
    const queryCluster = async (nodeId: number, subcommand: string): Promise<string> => {
      const args = [subcommand, ...controller(cluster.node(nodeId))]
      return (await apache('kafka-cluster', args)).stdout
    }
    const configs = (nodeId: number, ...args: readonly string[]): Promise<string> =>
      request(nodeId, 'kafka-configs', ...args, '--entity-type', 'brokers')

    test('kafka-metadata-quorum describes the quorum, whichever node it queries', async () => {
      for (const nodeId of [1, controllerOnly]) {
        const status = await request(nodeId, 'kafka-metadata-quorum', 'describe', '--status')
        expect(status).toMatch(/^LeaderId:\s+[1-4]$/m)
        for (const { ports } of cluster.nodes)
          expect(status).toContain(`"endpoints": ["CONTROLLER://127.0.0.1:${ports.node}"]`)
      }
    })

    test('kafka-features and kafka-cluster work with controllers as with brokers', async () => {
      const features = await request(controllerOnly, 'kafka-features', 'describe')
      expect(features).toMatch(/^Feature: metadata\.version\s.*FinalizedVersionLevel: 4\.4-IV2\s/m)
      const clusterId = (await cluster.node(1).status())?.clusterId
      const reported = await queryCluster(controllerOnly, 'cluster-id')
      expect(reported).toBe(`Cluster ID: ${clusterId}\n`)
      const endpoints = rows(await queryCluster(2, 'list-endpoints'))
      expect(endpoints.slice(1).map(([id, , at, , type]) => [id, at, type])).toEqual(
        cluster.nodes.map(({ nodeId, ports }) => [`${nodeId}`, `${ports.node}`, 'controller']),
      )
    })

    test('kafka-configs describes and alters brokers, controllers and cluster-wide defaults', async () => {
      const threads = ['--add-config', 'log.cleaner.threads=2']
      for (const nodeId of [1, controllerOnly]) {
        const altered = await configs(2, '--alter', '--entity-name', `${nodeId}`, ...threads)
        expect(altered).toContain(`Completed updating config for broker ${nodeId}.`)
      }
      const all = ['--entity-default', '--add-config', 'log.retention.ms=86400000']
      await configs(controllerOnly, '--alter', ...all)
      const described = (await configs(3, '--describe')).split(/configs for /)
      for (const nodeId of [1, controllerOnly]) {
        const own = described.find(part => part.startsWith(`broker ${nodeId} `))
        expect(own).toContain('\n  log.cleaner.threads=2 ')
      }
      expect(described.at(-1)).toContain('\n  log.retention.ms=86400000 ')
    })

    test('kafka-metadata-quorum takes a controller out of the quorum, and in again', async () => {
      const described = rows(await request(1, 'kafka-metadata-quorum', 'describe', '--replication'))
      const [, directoryId = ''] = described.find(([id]) => id === `${controllerOnly}`) ?? []
      const which = ['--controller-id', `${controllerOnly}`, '--controller-directory-id']
      const removal = ['remove-controller', ...which, directoryId]
      expect(await request(1, 'kafka-metadata-quorum', ...removal)).toContain(directoryId)
      const file = join(cluster.node(controllerOnly).directory, 'server.properties')
      const addition = ['--command-config', file, 'add-controller']
      expect(await request(2, 'kafka-metadata-quorum', ...addition)).toContain(
        `Added controller ${controllerOnly} with directory id ${directoryId}`,
      )
    })

    test('a tool for brokers gets an error from a controller', async () => {
      const server = ['--bootstrap-server', `127.0.0.1:${cluster.node(1).ports.node}`]
      const { code, stdout, stderr } = await apacheOutcome('kafka-topics', [...server, '--list'])
      expect(code).not.toBe(0)
      expect(stdout + stderr).toContain('does not support METADATA')
    })
  },
)
