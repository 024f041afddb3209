import { existsSync, readdirSync, rmSync, symlinkSync } from 'node:fs'
import { join } from 'node:path'
import { expect } from 'vitest'
import { until } from '../../../support/run.ts'
import type { KafkaFolder } from '../kafka-folder.ts'
import type { Chapter } from '../row.ts'

const start = 'kafka-server-start.sh -daemon $KAFKA_HOME/config/server.properties'
const list = 'kafka-topics.sh --list --zookeeper localhost:2181'

async function serves(kafka: KafkaFolder): Promise<void> {
  await until('the node runs', () => kafka.nodePids().length > 0)
  await kafka.ok(list)
}

/** Starts and stops one broker, in the order in which a new user does. */
export const server: Chapter = {
  title: 'Server',
  brokerIds: [1],
  rows: [
    {
      id: 'server-1',
      command: './bin/zookeeper-server-start.sh config/zookeeper.properties',
      says: 'there is no ZooKeeper to start',
      differs: 'the nodes keep the metadata, so the script says that nothing is to be started',
    },
    {
      id: 'server-4',
      what: '`broker.id` cannot change after the first start',
      check: async kafka => {
        const id = (await kafka.ok('kafka-storage.sh random-uuid')).trim()
        await kafka.ok(`kafka-storage.sh format -t ${id} -c config/server.properties`)
        const change = 'bin/kafka-server-start.sh config/server.properties --override broker.id=5'
        expect(await kafka.rejected(change)).toContain(
          'the data belongs to node 1, but this is node 5',
        )
      },
    },
    {
      id: 'server-6',
      command: 'nohup ./bin/kafka-server-start.sh ./config/server.properties &',
      check: async kafka => {
        await serves(kafka)
        // A terminal that is closed sends this signal.
        await kafka.ok(`kill -HUP ${kafka.nodePids().join(' ')}`)
        await serves(kafka)
      },
    },
    {
      id: 'server-2',
      command: 'ps -ef|grep zookeeper',
      differs: 'there is no such process; `ps -ef|grep kafka` finds the nodes',
      check: async kafka => {
        const [pid] = kafka.nodePids()
        const row = new RegExp(`\\s${pid}\\s.*server.properties`)
        expect(await kafka.ok('ps -ef|grep kafka')).toMatch(row)
      },
    },
    { id: 'server-10', command: 'ss -ntl | grep 9092', says: 'LISTEN' },
    {
      id: 'server-5',
      what: '`listeners=PLAINTEXT://IP:9092` listens on that address alone',
      check: async kafka => {
        const [, port] = kafka.broker(0).split(':')
        const sockets = await kafka.ok(`ss -ntlH "sport = :${port}"`)
        expect(sockets.trim().split(/\s+/)[3]).toBe(kafka.broker(0))
      },
    },
    {
      id: 'server-3',
      what: '`config/server.properties`, edited by hand, also that of older releases',
      check: async kafka => {
        expect(existsSync(join(kafka.data(0), 'meta.properties'))).toBe(true)
      },
      proof: [
        'packages/config/test/config.test.ts',
        'with a ZooKeeper-mode file reports its servers',
      ],
    },
    {
      id: 'server-9',
      command: './kafka-server-stop.sh ../config/server.properties',
      check: async kafka => {
        expect(await kafka.rejected('./kafka-server-stop.sh')).toContain('No kafka server to stop')
      },
    },
    {
      id: 'server-7',
      command: start,
      differs:
        'all of the log is in `server.log`; there are no `controller.log` and `state-change.log`',
      check: async kafka => {
        await serves(kafka)
        expect(readdirSync(join(kafka.home(0), 'logs'))).toEqual(['kafkaServer.out', 'server.log'])
      },
    },
    {
      id: 'server-12',
      what: '`KAFKA_HOME` is a symbolic link, and its `bin` in the `PATH`',
      check: async kafka => {
        const link = join(kafka.root, 'kafka')
        symlinkSync(kafka.home(0), link)
        await kafka.ok(`cd / && $KAFKA_HOME/bin/${list}`, { env: { KAFKA_HOME: link } })
      },
    },
    {
      id: 'server-8',
      what: 'logs are in `logs`, or where `LOG_DIR` says',
      check: async kafka => {
        const logs = join(kafka.root, 'elsewhere')
        await kafka.ok('kafka-server-stop.sh')
        await kafka.ok(start, { env: { LOG_DIR: logs } })
        expect(readdirSync(logs)).toContain('server.log')
      },
    },
    {
      id: 'server-11',
      what: 'a new beginning: stop, delete `log.dirs`, start',
      check: async kafka => {
        await kafka.ok('kafka-topics.sh --create --zookeeper localhost:2181 --topic old')
        await kafka.ok('kafka-server-stop.sh')
        rmSync(kafka.data(0), { recursive: true })
        await kafka.ok(start, { env: { KAFKA_HEAP_OPTS: '-Xmx256M -Xms256M' } })
        expect((await kafka.ok(list)).trim()).toBe('')
      },
    },
    {
      id: 'server-13',
      what: '`KAFKA_HEAP_OPTS="-Xmx256M -Xms256M"`',
      differs:
        'accepted without effect, as there is no JVM; the start script has no line of it to edit',
      // The running node was started with this variable.
      check: serves,
    },
    {
      id: 'server-14',
      command: 'ls $KAFKA_HOME',
      says: 'bin\nconfig\nlogs\n',
      differs:
        '`trimaran scripts kafka/bin` takes the place of extracting the archive; there is no `libs`',
    },
    {
      id: 'server-17',
      command: 'bin/kafka-run-class.sh kafka.admin.TopicCommand --list --zookeeper localhost:2181',
      differs: 'a class of Kafka stands for the script that does the same; other Java is rejected',
      check: async kafka => {
        expect(await kafka.rejected('bin/kafka-run-class.sh com.example.Main')).toContain(
          'Cannot run com.example.Main',
        )
      },
    },
    {
      id: 'server-15',
      what: 'a script that starts and stops Kafka on several hosts through ssh',
      untried: 'there is one host; what the script sends is tried above',
    },
    {
      id: 'server-16',
      command: 'zkServer.sh status',
      untried: 'a program of ZooKeeper, which is not needed',
    },
  ],
}
