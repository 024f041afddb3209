import { chmodSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest'
import { buildTimeoutMs, docker, hasDocker, repositoryRoot } from '../../../support/docker.ts'
import { hasJava } from '../../../support/java.ts'
import { kafkaJs } from '../../../support/kafkajs.ts'
import { allocatePorts } from '@trimaran/test-support/ports'
import { runOk } from '../../../support/run.ts'
import { ComposeProject, read, write } from '../images/project.ts'
import { type Service, severalWithZookeeper } from '../images/published.ts'
import { createReplicated, whenFormed, whenInSync, Zookeeper } from './zookeeper.ts'

const image = 'trimaran-test:zookeeper'
const zookeeperPort = await allocatePorts()
const firstPort = await allocatePorts()
const timeout = 300_000
const ids = [1, 2, 3]
/** This machine's address as seen from containers. It replaces the tutorials' hosts. */
let machine = ''
let zookeeper: Zookeeper
let projects: ComposeProject[] = []
const folders: string[] = []

/** The tutorials name three servers. Here the first two are down. */
const ensemble = (): string =>
  `${machine}:${zookeeperPort + 1},${machine}:${zookeeperPort + 2},${zookeeper.address}`
const all = (...args: readonly string[]): Promise<unknown> =>
  Promise.all(projects.map(project => project.compose(...args)))

/** The mounts of the engine's socket and of the time zone are left out. */
const wurstmeister = (id: number): Service => ({
  image,
  restart: 'always',
  hostname: `kafka${id}`,
  ports: [`${9091 + id}:${9091 + id}`, `${id}099:${id}099`],
  environment: {
    KAFKA_ADVERTISED_HOST_NAME: `kafka${id}`,
    KAFKA_LISTENERS: `PLAINTEXT://kafka${id}:${9091 + id}`,
    KAFKA_ADVERTISED_LISTENERS: `PLAINTEXT://${machine}:${firstPort + 2 * (id - 1)}`,
    KAFKA_ADVERTISED_PORT: 9091 + id,
    KAFKA_ZOOKEEPER_CONNECT: ensemble(),
    KAFKA_JMX_OPTS: `-Dcom.sun.management.jmxremote -Djava.rmi.server.hostname=${machine}`,
    KAFKA_BROKER_ID: id,
    JMX_PORT: `${id}099`,
    KAFKA_DELETE_TOPIC_ENABLE: 'true',
    KAFKA_LOG_RETENTION_HOURS: 1,
    KAFKA_MESSAGE_MAX_BYTES: 10_000_000,
    KAFKA_REPLICA_FETCH_MAX_BYTES: 10_000_000,
    KAFKA_GROUP_MAX_SESSION_TIMEOUT_MS: 60_000,
    KAFKA_NUM_PARTITIONS: 3,
    KAFKA_DELETE_RETENTION_MS: 1000,
  },
  volumes: [`./kafka/kafka${id}/data/:/kafka`],
})

/** The tutorial creates the directories first. */
function folder(): string {
  const path = mkdtempSync(join(tmpdir(), 'trimaran-volume-'))
  chmodSync(path, 0o775)
  folders.push(path)
  return path
}

const bitnami = (id: number): Service => ({
  image,
  restart: 'always',
  user: '1001:0',
  ports: ['9092:9092'],
  environment: {
    KAFKA_CFG_BROKER_ID: id,
    KAFKA_HEAP_OPTS: '-Xmx1g -Xms1g',
    ALLOW_PLAINTEXT_LISTENER: 'yes',
    KAFKA_CFG_LISTENERS: 'PLAINTEXT://:9092',
    KAFKA_CFG_ADVERTISED_LISTENERS: `PLAINTEXT://${machine}:${firstPort + id - 1}`,
    KAFKA_CFG_ZOOKEEPER_CONNECT: ensemble(),
    KAFKA_CFG_NUM_PARTITIONS: 10,
    KAFKA_CFG_NUM_IO_THREADS: 8,
    KAFKA_CFG_NUM_NETWORK_THREADS: 3,
  },
  volumes: [`${folder()}:/bitnami/kafka/data`, `${folder()}:/bitnami/kafka/logs`],
})

const project = (
  name: string,
  services: Record<string, Service>,
  port = firstPort,
): ComposeProject =>
  new ComposeProject(`trimaran-zookeeper-${name}`, { image, source: name, services }, port)

/** Inspects a container, because a new engine omits the gateway from `docker network inspect`. */
async function bridgeGateway(): Promise<string> {
  const container = await docker('run', '-d', '--rm', '--entrypoint', 'sleep', image, '60')
  const format = '{{.NetworkSettings.Networks.bridge.Gateway}}'
  return docker('inspect', '-f', format, container).finally(() => docker('rm', '-f', container))
}

/** Writes a record, and returns what is read after `down` and `up`. */
async function recordAfterRestart(afterDown: () => unknown): Promise<string | undefined> {
  const server = `${machine}:${firstPort}`
  const kafka = kafkaJs([server])
  zookeeper.start()
  await all('up', '-d')
  const clusterId = await whenFormed(kafka, server, ids)
  await createReplicated(kafka, 'orders')
  await write(kafka, 'orders', 'kept')
  await all('down')
  await afterDown()
  await all('up', '-d')
  expect(await whenFormed(kafka, server, ids)).toBe(clusterId)
  const value = await read(kafka, 'orders')
  for (const topic of ['orders', '__consumer_offsets']) await whenInSync(kafka, topic)
  return value
}

describe.skipIf(!hasDocker || !hasJava())('compose files with a real ZooKeeper', () => {
  beforeAll(async () => {
    const build = ['build', '-q', '-f', 'deploy/Dockerfile', '-t', image, '.']
    await runOk('docker', build, { cwd: repositoryRoot, timeoutMs: buildTimeoutMs })
    machine = await bridgeGateway()
    zookeeper = await Zookeeper.install(machine, zookeeperPort)
  }, buildTimeoutMs)
  afterEach(async ({ task }) => {
    for (const each of projects) {
      if (task.result?.state === 'fail') process.stdout.write((await each.logs()).slice(-12_000))
      await each.remove()
    }
    for (const path of folders.splice(0)) rmSync(path, { recursive: true, force: true })
    await zookeeper.loseData()
  }, timeout)
  afterAll(async () => {
    await zookeeper.remove()
    await docker('rmi', '--no-prune', image)
  })

  test(
    'three brokers on one host are one cluster, and keep their records',
    { timeout },
    async () => {
      projects = [
        project('one-host', Object.fromEntries(ids.map(id => [`kafka${id}`, wurstmeister(id)]))),
      ]
      expect(await recordAfterRestart(() => {})).toBe('kept')
    },
  )

  test(
    'three hosts that publish one port each are one cluster, which starts without ZooKeeper',
    { timeout },
    async () => {
      // Each project has a network of its own.
      projects = ids.map(id =>
        project(`host-${id}`, { 'kafka-cluster': bitnami(id) }, firstPort + id - 1),
      )
      expect(await recordAfterRestart(() => zookeeper.stop())).toBe('kept')
    },
  )

  test(
    'brokers without ids or listeners find each other under new host names',
    { timeout },
    async () => {
      const environment = { KAFKA_CFG_ZOOKEEPER_CONNECT: zookeeper.address }
      const service = (id: number): Service => ({
        image,
        environment,
        volumes: [`./${id}:/bitnami`],
      })
      const bare = project('bare', Object.fromEntries(ids.map(id => [`kafka-${id}`, service(id)])))
      projects = [bare]
      const up = async (): Promise<void> => {
        await bare.compose('up', '-d')
        await bare.exec('cub', 'kafka-ready', '-b', 'localhost:9092', '3', '90')
      }
      zookeeper.start()
      await up()
      await createReplicated(await bare.client(), 'orders')
      await write(await bare.client(), 'orders', 'kept')
      await bare.compose('down')
      await up()
      expect(await read(await bare.client(), 'orders')).toBe('kept')
    },
  )

  test('brokers with two listeners link at the one for brokers', { timeout }, async () => {
    const services = Object.entries(severalWithZookeeper.services).map(([name, service]) => {
      const environment = { ...service.environment, KAFKA_ZOOKEEPER_CONNECT: zookeeper.address }
      return [name, { ...service, image, environment }]
    })
    const published = project('published', Object.fromEntries(services))
    projects = [published]
    zookeeper.start()
    await published.compose('up', '-d')
    await published.exec('cub', 'kafka-ready', '-b', 'localhost:9092', '3', '90')
    await createReplicated(await published.client(), 'orders')
    expect(await whenInSync(await published.client(), 'orders')).toEqual(ids)
  })
})
