import { expect, test } from 'vitest'
import { loadConfig } from '../src/server-config.ts'

/** Returns the bind hosts of the client listeners, followed by that of the inter-node port. */
function boundHosts(file: string, environment = {}): string[] {
  const { listeners, nodeListener } = loadConfig({ file, environment })
  return [...listeners, nodeListener].map(({ host }) => host)
}

test.each([
  ['', ['localhost', 'localhost']],
  ['port=19092', ['localhost', 'localhost']],
  ['advertised.listeners=PLAINTEXT://127.0.0.1:9092', ['127.0.0.1', '127.0.0.1']],
  ['controller.quorum.voters=1@localhost:9093', ['localhost', 'localhost']],
  ['process.roles=controller\ncontroller.quorum.voters=1@localhost:9093', ['localhost']],
])('a node that advertises only loopback binds only loopback: %j', (file, hosts) => {
  expect(boundHosts(file)).toEqual(hosts)
})

test('listeners that are derived from loopback addresses in the environment bind loopback', () => {
  const environment = { KAFKA_ADVERTISED_LISTENERS: 'PLAINTEXT://localhost:19092' }
  expect(new Set(boundHosts('', environment))).toEqual(new Set(['localhost']))
})

test.each([
  ['listeners=PLAINTEXT://:9092\nadvertised.listeners=PLAINTEXT://localhost:9092', ['', '']],
  ['advertised.listeners=PLAINTEXT://kafka.example.com:9092', ['', '']],
  ['advertised.host.name=kafka.example.com', ['', '']],
  ['zookeeper.connect=zookeeper:2181', ['', '']],
  ['node.listener=0.0.0.0:9093', ['localhost', '0.0.0.0']],
  ['controller.quorum.voters=1@a:9093,2@b:9093,3@c:9093', ['localhost', '']],
])('a port that is configured for other machines stays reachable: %j', (file, hosts) => {
  expect(boundHosts(file)).toEqual(hosts)
})

test('the container image binds every interface, where published ports arrive', () => {
  expect(boundHosts('', { TRIMARAN_CONTAINER: 'true' })).toEqual(['', ''])
})
