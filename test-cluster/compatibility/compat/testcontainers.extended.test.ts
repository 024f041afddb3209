import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { KafkaContainer } from '@testcontainers/kafka'
import { GenericContainer, Wait } from 'testcontainers'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { buildTimeoutMs, ComposeCluster, docker, hasDocker } from '../../support/docker.ts'
import { copyJars, javaArguments, hasJava } from '../../support/java.ts'
import { kafkaJs } from '../../support/kafkajs.ts'
import { measured, runOk, seconds } from '../../support/run.ts'
import { read, write } from './images/project.ts'

const timeout = 120_000
/** The Node module parses the tag as a Confluent version, and those have no ZooKeeper from 8 on. */
const image = { withZookeeper: 'trimaran-test:7.9.0', withKraft: 'trimaran-test:8.0.0' }
const whenServing = Wait.forLogMessage('Kafka Server started')

describe.skipIf(!hasDocker)("testcontainers' modules for Kafka with another image", () => {
  beforeAll(async () => {
    await new ComposeCluster(0).build()
    for (const name of Object.values(image)) await docker('tag', 'trimaran:latest', name)
  }, buildTimeoutMs)
  afterAll(() => docker('rmi', ...Object.values(image)))

  test('the test server works behind mapped ports', { timeout }, async () => {
    const ports = [9092, 9093, 9094]
    await using container = await new GenericContainer(image.withKraft)
      .withCommand('test-server --host 0.0.0.0 --port 9092 --control-port 8080'.split(' '))
      .withEnvironment({ TRIMARAN_TEST_TOKEN: 'secret' })
      .withExposedPorts(8080, ...ports)
      .withWaitStrategy(Wait.forAll([Wait.forHttp('/livez', 8080), Wait.forHealthCheck()]))
      .start()
    const mapped = (port: number) => `${container.getHost()}:${container.getMappedPort(port)}`
    const call = async (method: string, body = {}) => {
      const response = await fetch(`http://${mapped(8080)}/v1/${method}`, {
        method: 'POST',
        headers: { authorization: 'Bearer secret' },
        body: JSON.stringify(body),
      })
      const { result, error } = await response.json()
      expect(error).toBeUndefined()
      return result
    }
    const { brokers } = await call('advertise', { brokers: ports.map(mapped) })
    for (const nodeId of [1, 2, 3]) await call('kill', { nodeId })
    await call('reset')
    await call('faults.inject', { name: 'retriable-produce-error' })
    await write(kafkaJs(brokers), 'orders', 'order-1')
    await call('assert.exactlyOnce', { output: 'orders', expected: [{ value: 'order-1' }] })
    await call('faults.verify')
    expect(await read(kafkaJs(brokers), 'orders')).toBe('order-1')
  })

  test.each([
    ['KRaft', () => new KafkaContainer(image.withKraft).withWaitStrategy(whenServing)],
    [
      'KRaft by choice',
      () => new KafkaContainer(image.withZookeeper).withKraft().withWaitStrategy(whenServing),
    ],
    // Before version 12 the module waits for all listening ports by itself, and that of ZooKeeper
    // is one of them.
    [
      'ZooKeeper',
      () => new KafkaContainer(image.withZookeeper).withWaitStrategy(Wait.forListeningPorts()),
    ],
  ])('Node, %s: a record is written and read', { timeout }, async (name, create) => {
    const startedMs = performance.now()
    await using container = await create().start()
    measured(`${name}: started in ${seconds(performance.now() - startedMs)}`)
    const kafka = kafkaJs([`${container.getHost()}:${container.getMappedPort(9093)}`])
    await write(kafka, 'orders', name)
    expect(await read(kafka, 'orders')).toBe(name)
  })

  test.skipIf(!hasDocker || !hasJava()).each([
    ['kafka', '1.21.4'],
    ['testcontainers-kafka', '2.0.5'],
  ])(
    'Java, %s %s: a record is written and read with each class',
    { timeout: buildTimeoutMs },
    async (name, version) => {
      const sources = join(import.meta.dirname, 'testcontainers')
      const jars = mkdtempSync(join(tmpdir(), 'trimaran-testcontainers-'))
      try {
        const module = { 'module.name': name, 'module.version': version }
        await copyJars(join(sources, 'pom.xml'), jars, module)
        const program = javaArguments(jars, join(sources, 'Modules.java'))
        const { stdout } = await runOk('java', [...program, 'trimaran:latest'], {
          timeoutMs: timeout,
        })
        expect(stdout.trim().split('\n')).toEqual([
          'written with KafkaContainer',
          'written with ConfluentKafkaContainer',
          'written with containers.KafkaContainer',
          'written with containers.KafkaContainer.withKraft',
        ])
      } finally {
        rmSync(jars, { recursive: true, force: true })
      }
    },
  )
})
