import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { temporaryDirectory } from '@trimaran/test-support/kafka-import/kafka-node'
import { kafkaVersion } from '@trimaran/test-support/kafka-version'
import { allocatePorts } from '@trimaran/test-support/ports'
import { onTestFinished } from 'vitest'
import { apache, startApache } from './apache.ts'
import { run, type Running, until } from './run.ts'

const clusterId = 'ReferenceKafkaTests00A'
const startTimeoutMs = 300_000

/** Starts the reference release of Kafka. It is stopped at the end of the test at the latest. */
export async function startApacheCluster(nodes: number, settings: readonly string[] = []) {
  const directory = temporaryDirectory()
  const port = await allocatePorts()
  const ids = Array.from({ length: nodes }, (_, at) => at + 1)
  const brokerOf = (id: number): string => `127.0.0.1:${port + id - 1}`
  const controllerOf = (id: number): string => brokerOf(nodes + id)
  const servers: Running[] = []
  const stop = async () => void (await Promise.all(servers.map(server => server.kill())))
  onTestFinished(stop)
  for (const id of ids) {
    const file = join(directory, `${id}.properties`)
    const lines = [
      `node.id=${id}`,
      'process.roles=broker,controller',
      `listeners=PLAINTEXT://${brokerOf(id)},CONTROLLER://${controllerOf(id)}`,
      'controller.listener.names=CONTROLLER',
      `controller.quorum.voters=${ids.map(each => `${each}@${controllerOf(each)}`).join()}`,
      `log.dirs=${join(directory, `data-${id}`)}`,
      ...settings,
    ]
    writeFileSync(file, lines.join('\n'))
    await apache('kafka-storage', ['format', '--cluster-id', clusterId, '--config', file])
    servers.push(startApache(kafkaVersion, 'kafka.Kafka', [file]))
  }
  for (const id of ids) {
    const seesAllBrokers = async () => {
      for (const server of servers) server.assertAlive()
      return (await run('kcat', ['-L', '-b', brokerOf(id)])).stdout.includes(` ${nodes} brokers:`)
    }
    await until(`Kafka node ${id} has started`, seesAllBrokers, startTimeoutMs, 1000)
  }
  return { bootstrapServers: ids.map(brokerOf).join(), stop }
}
