import { afterEach, beforeAll, describe, expect, test } from 'vitest'
import { buildTimeoutMs, ComposeCluster, hasDocker } from '../../../support/docker.ts'
import { allocatePorts } from '@trimaran/test-support/ports'
import { measured, seconds, until } from '../../../support/run.ts'
import { ComposeProject, read, write } from './project.ts'
import { type Published, published, severalWithZookeeper } from './published.ts'

const firstPort = await allocatePorts()
const timeout = 120_000

/** The script's path in the documentation of each image. */
const topicsScripts: Readonly<Record<string, string>> = {
  'apache/kafka': '/opt/kafka/bin/kafka-topics.sh',
  'bitnami/kafka': 'kafka-topics.sh',
  'confluentinc/cp-kafka': 'kafka-topics',
}

/**
 * These files leave out their ZooKeeper service, for which a new broker would wait. As the manual
 * says, its setting is then removed too. ../zookeeper/ tests files with a real ZooKeeper.
 */
function withoutZookeeper(file: Published): Published {
  const services = Object.entries(file.services).map(([name, service]) => {
    const variables = Object.entries(service.environment)
    const kept = variables.filter(([key]) => !key.endsWith('_ZOOKEEPER_CONNECT'))
    return [name, { ...service, environment: Object.fromEntries(kept) }]
  })
  return { ...file, services: Object.fromEntries(services) }
}

describe.skipIf(!hasDocker)('published compose files with another image', () => {
  let project: ComposeProject
  beforeAll(() => new ComposeCluster(firstPort).build(), buildTimeoutMs)
  afterEach(async ({ task }) => {
    if (task.result?.state === 'fail') process.stdout.write(await project.logs())
    await project.remove()
  }, timeout)

  test.each(published.map(file => [file.image, file.source, file] as const))(
    '%s: %s',
    { timeout },
    async (image, _source, file) => {
      project = new ComposeProject('trimaran-image', withoutZookeeper(file), firstPort)
      const startedMs = performance.now()
      await project.compose('up', '-d')
      const topic = file.topic ?? 'made'
      if (file.topic === undefined) {
        const script = topicsScripts[image] ?? 'kafka-topics.sh'
        const create = ['--create', '--topic', topic, '--bootstrap-server', 'localhost:9092']
        await project.exec(script, ...create)
      } else await project.whenTopic(topic)
      const readyMs = performance.now()
      await write(await project.client(), topic, 'kept')

      // Without a volume Docker removes the data with the container, whatever the image is.
      await project.compose(...(project.hasVolume ? ['down'] : ['stop']), '-t', '5')
      await project.compose('up', '-d')
      await project.whenTopic(topic)
      expect(await read(await project.client(), topic)).toBe('kept')
      measured(
        `${file.source}: a topic ${seconds(readyMs - startedMs)} after up, all in ${seconds(performance.now() - startedMs)}`,
      )
    },
  )

  test(
    'brokers whose ZooKeeper is missing say what to add, and are one cluster with it',
    { timeout },
    async () => {
      project = new ComposeProject('trimaran-image', severalWithZookeeper, firstPort)
      await project.compose('up', '-d')
      let logs = ''
      await until('all of them wait, and name the line', async () => {
        logs = await project.logs()
        return logs.split(/an empty data directory and the same/).length > 3
      })
      const [line, ...others] = new Set(logs.match(/(?<=KAFKA_CONTROLLER_QUORUM_VOTERS=)[\w@:,]+/g))
      expect(others).toEqual([])
      expect(line).toBe('1@kafka1:9193,2@kafka2:9193,3@kafka3:9193')
      await project.remove()

      const services = Object.entries(severalWithZookeeper.services).map(([name, service]) => {
        const environment = { ...service.environment, KAFKA_CONTROLLER_QUORUM_VOTERS: line ?? '' }
        return [name, { ...service, environment }]
      })
      const completed = { ...severalWithZookeeper, services: Object.fromEntries(services) }
      project = new ComposeProject('trimaran-image', completed, firstPort)
      await project.compose('up', '-d')
      await project.exec('cub', 'kafka-ready', '-b', 'localhost:9092', '3', '60')
      const create = ['--create', '--topic', 'shared', '--replication-factor', '3']
      await project.exec('kafka-topics', ...create, '--bootstrap-server', 'localhost:9092')
    },
  )
})
