/** Follows "Return to Apache Kafka" in docs/deploy/migration.md. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { kafkaVersion } from '@trimaran/test-support/kafka-version'
import { Operator, recipe, seq } from '../../faults/recipes/operator.ts'
import { fetchJars, javaEnvironment } from '../../support/apache-programs.ts'
import { apache, hasApacheKafka, startApache } from '../../support/apache.ts'
import { hasJava } from '../../support/java.ts'
import { kafkaJs } from '../../support/kafkajs.ts'
import { hasKcat } from '../../support/kcat.ts'
import { allocatePorts } from '@trimaran/test-support/ports'
import { cliMain, run, Running, runOk } from '../../support/run.ts'

const eventually = { timeout: 300_000, interval: 1000 }

/** A single node, which runs Kafka or Trimaran from the same file. */
async function formatNode(root: string, name: 'old' | 'new', port: number) {
  const [address, controller] = [`127.0.0.1:${port}`, `127.0.0.1:${port + 1}`]
  const file = join(root, `${name}.properties`)
  writeFileSync(
    file,
    `process.roles=broker,controller
    node.id=1
    controller.quorum.voters=1@${controller}
    controller.listener.names=CONTROLLER
    listeners=PLAINTEXT://${address},CONTROLLER://${controller}
    log.dirs=${root}/${name}
    group.initial.rebalance.delay.ms=0
    offsets.topic.replication.factor=1
    offsets.topic.num.partitions=1
    transaction.state.log.replication.factor=1
    transaction.state.log.num.partitions=1
    transaction.state.log.min.isr=1`,
  )
  await apache('kafka-storage', ['format', '-t', `${name}ClusterAAAAAAAAAAAA`, '-c', file])
  const kcat = async (options: string, values: number[] = []): Promise<number[]> => {
    const args = ['-q', '-b', address, ...options.split(' ')]
    const { stdout } = await runOk('kcat', args, { input: values.join('\n') })
    return stdout.split('\n').slice(0, -1).map(Number)
  }
  return {
    address,
    file,
    kcat,
    consumeInGroup: (topic: string) => kcat(`-e -X auto.offset.reset=earliest -G billing ${topic}`),
    async start(server = startApache(kafkaVersion, 'kafka.Kafka', [file])): Promise<Running> {
      onTestFinished(() => server.kill())
      const listing = async () => (await run('kcat', ['-L', '-m', '1', '-b', address])).stdout
      await expect.poll(listing, eventually).toContain('1 brokers')
      return server
    },
  }
}

async function stop(server: Running): Promise<void> {
  server.child.kill('SIGTERM')
  await server.outcome(eventually.timeout)
}

test.runIf(hasApacheKafka && hasKcat && hasJava())(
  'a return to Kafka keeps the records and group offsets from before and after the import',
  async () => {
    const port = await allocatePorts()
    const operator = new Operator(port)
    const root = operator.directory
    const source = await formatNode(root, 'old', port + 20)
    const original = await source.start()
    await source.kcat('-P -t orders -X enable.idempotence=true', seq(1, 100))
    expect(await source.consumeInGroup('orders')).toEqual(seq(1, 100))
    await stop(original)

    const options = ['-c', source.file, '-o', `log.dirs=${root}/imported`]
    await runOk(process.execPath, [cliMain, 'import', join(root, 'old'), ...options])
    const imported = await source.start(
      new Running(process.execPath, [cliMain, 'start', ...options]),
    )
    // The commit marker takes an offset, so the group's offset must be translated.
    await source.kcat('-P -t orders -X transactional.id=shop', seq(101, 150))
    await source.kcat('-P -t orders -X enable.idempotence=true', seq(151, 200))
    await source.kcat('-P -t refunds -X enable.idempotence=true', seq(1, 10))
    expect(await source.consumeInGroup('orders')).toEqual(seq(101, 200))

    const target = await formatNode(root, 'new', port + 30)
    await target.start()
    const [prepare, copy] = recipe('Move from Apache Kafka').map(block =>
      block
        .replaceAll('old:9092', source.address)
        .replaceAll('new:9092', target.address)
        .replaceAll('replication.factor=3', 'replication.factor=1'),
    )
    await operator.run(prepare)
    await fetchJars(join(root, 'kafka'))
    const mirror = new Running('bash', ['-c', `exec ${copy}`], {
      cwd: root,
      env: javaEnvironment(),
    })
    onTestFinished(() => mirror.kill())
    const admin = kafkaJs([target.address]).admin()
    await admin.connect()
    onTestFinished(() => admin.disconnect())
    await expect
      .poll(() => admin.fetchOffsets({ groupId: 'billing' }), eventually)
      .toMatchObject([{ topic: 'orders', partitions: [{ offset: '200' }] }])
    await expect.poll(() => target.kcat('-C -e -t refunds'), eventually).toEqual(seq(1, 10))
    await stop(mirror)
    await stop(imported)

    await target.kcat('-P -t orders -X enable.idempotence=true', seq(201, 210))
    expect(await target.consumeInGroup('orders')).toEqual(seq(201, 210))
    expect(await target.kcat('-C -e -t orders')).toEqual(seq(1, 210))
  },
  1_200_000,
)
