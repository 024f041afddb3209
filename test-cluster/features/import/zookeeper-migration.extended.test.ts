import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { readKafkaLog } from '../../../packages/kafka-import/src/kafka-log.ts'
import { temporaryDirectory } from '@trimaran/test-support/kafka-import/kafka-node'
import { seq } from '../../faults/recipes/operator.ts'
import { hasApacheKafka, startApache } from '../../support/apache.ts'
import { hasKcat } from '../../support/kcat.ts'
import { allocatePorts } from '@trimaran/test-support/ports'
import { cliMain, run, Running, runOk } from '../../support/run.ts'

const eventually = { timeout: 120_000, interval: 500 }
const migrationStates = { dualWrite: 1, finalized: 3 }
type Server = 'zookeeper' | 'broker' | 'controller'

/** Returns the parts of the configuration files, which change with each phase of the migration. */
const settingsOf = (root: string, port: number) => ({
  zookeeper: `dataDir=${root}/zookeeper clientPort=${port + 2} clientPortAddress=127.0.0.1
    admin.enableServer=false`,
  broker: `broker.id=1 listeners=PLAINTEXT://127.0.0.1:${port} log.dirs=${root}/broker
    node.listener=127.0.0.1:${port + 3} num.partitions=12 group.initial.rebalance.delay.ms=0
    offsets.topic.replication.factor=1 offsets.topic.num.partitions=7`,
  controller: `process.roles=controller node.id=2 listeners=CONTROLLER://127.0.0.1:${port + 1}
    log.dirs=${root}/controller`,
  connect: `zookeeper.connect=127.0.0.1:${port + 2} zookeeper.connection.timeout.ms=60000`,
  quorum: `controller.quorum.voters=2@127.0.0.1:${port + 1} controller.listener.names=CONTROLLER
    listener.security.protocol.map=CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT
    inter.broker.listener.name=PLAINTEXT`,
  migrate: 'zookeeper.metadata.migration.enable=true',
})

function createServers(root: string) {
  const running = new Map<Server, Running>()
  onTestFinished(
    async () => void (await Promise.all([...running.values()].map(each => each.kill()))),
  )
  const fileOf = (name: Server): string => join(root, `${name}.properties`)
  const optionsOf = (name: Server) => ['-c', fileOf(name), '-o', `log.dirs=${root}/new-${name}`]
  const configure = (name: Server, ...settings: string[]): string => {
    writeFileSync(fileOf(name), settings.join(' ').replaceAll(/\s+/g, '\n'))
    return fileOf(name)
  }
  const stop = async (name: Server): Promise<void> => {
    running.get(name)?.child.kill('SIGTERM')
    await running.get(name)?.outcome(eventually.timeout)
  }
  return {
    configure,
    stop,
    async restart(name: Server, ...settings: string[]): Promise<void> {
      await stop(name)
      const main =
        name === 'zookeeper' ? 'org.apache.zookeeper.server.ZooKeeperServerMain' : 'kafka.Kafka'
      running.set(name, startApache('3.9.1', main, [configure(name, ...settings)]))
    },
    import: (name: Server) =>
      run(process.execPath, [cliMain, 'import', join(root, name), ...optionsOf(name)]),
    startTrimaran: (name: Server) =>
      running.set(name, new Running(process.execPath, [cliMain, 'start', ...optionsOf(name)])),
  }
}

test.runIf(hasApacheKafka && hasKcat)(
  'a cluster from ZooKeeper is imported once its migration to KRaft is finalized',
  async () => {
    const [root, port] = [temporaryDirectory(), await allocatePorts()]
    const { zookeeper, broker, controller, connect, quorum, migrate } = settingsOf(root, port)
    const servers = createServers(root)
    const kcat = async (options: string, input = ''): Promise<string> =>
      (await runOk('kcat', ['-b', `127.0.0.1:${port}`, ...options.split(' ')], { input })).stdout
    const produce = (values: number[]) =>
      kcat('-P -t orders -K : -X enable.idempotence=true', values.map(n => `${n}:${n}\n`).join(''))
    const consume = async (options: string): Promise<number[]> =>
      (await kcat(`-e -q ${options}`))
        .split('\n')
        .slice(0, -1)
        .map(Number)
        .toSorted((a, b) => a - b)
    const inGroup = '-X auto.offset.reset=earliest -G billing orders'
    const untilServing = () =>
      expect.poll(() => consume('-C -t orders'), eventually).toEqual(seq(1, 120))
    const migrationState = () =>
      readKafkaLog(join(root, 'controller/__cluster_metadata-0'))
        .batches.flatMap(({ records }) => records)
        .findLast(({ kind }) => kind === 'ZkMigrationStateRecord')?.zkMigrationState

    await servers.restart('zookeeper', zookeeper)
    await servers.restart('broker', broker, connect)
    await expect.poll(() => kcat('-L -m 1'), eventually).toContain('1 brokers')
    await produce(seq(1, 120))
    expect(await consume(inGroup)).toEqual(seq(1, 120))
    expect((await servers.import('broker')).stderr).toContain('Migrate the cluster to KRaft first')

    const [, id] = /cluster.id=(.*)/.exec(
      readFileSync(join(root, 'broker/meta.properties'), 'utf8'),
    )
    const file = servers.configure('controller', controller, quorum, connect, migrate)
    await startApache('3.9.1', 'kafka-storage', [
      'format',
      '-c',
      file,
      `--cluster-id=${id}`,
    ]).outcome(eventually.timeout)
    await servers.restart('controller', controller, quorum, connect, migrate)
    await servers.restart(
      'broker',
      broker,
      quorum,
      connect,
      migrate,
      'inter.broker.protocol.version=3.9',
    )
    await expect.poll(migrationState, eventually).toBe(migrationStates.dualWrite)
    await servers.restart('broker', broker, quorum, 'process.roles=broker node.id=1')
    await untilServing()
    expect((await servers.import('broker')).stderr).toContain('Finalize the migration')
    await servers.restart('controller', controller, quorum)
    await expect.poll(migrationState, eventually).toBe(migrationStates.finalized)
    for (const name of ['broker', 'controller', 'zookeeper'] as const) await servers.stop(name)

    for (const name of ['controller', 'broker'] as const)
      expect(await servers.import(name)).toMatchObject({ code: 0, stderr: '' })
    for (const name of ['controller', 'broker'] as const) servers.startTrimaran(name)
    await untilServing()
    await produce(seq(121, 150))
    expect(await consume(inGroup)).toEqual(seq(121, 150))
  },
  900_000,
)
