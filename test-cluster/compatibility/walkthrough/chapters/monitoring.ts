import { appendFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect } from 'vitest'
import { until } from '../../../support/run.ts'
import type { KafkaFolder } from '../kafka-folder.ts'
import type { Chapter } from '../row.ts'

/** The distance to the port for clients, within the block of ports that a folder has. */
const httpPortDistance = 5

function httpAddress(kafka: KafkaFolder): string {
  const [host, port] = kafka.broker(0).split(':')
  return `${host}:${Number(port) + httpPortDistance}`
}

const get = (kafka: KafkaFolder, path: string): Promise<string> =>
  kafka.ok(`curl -sf http://${httpAddress(kafka)}${path}`)

const noCmak = 'CMAK reads and writes the ZooKeeper of a Kafka before 4'

export const monitoring: Chapter = {
  title: 'Monitoring',
  brokerIds: [7],
  rows: [
    {
      id: 'monitoring-4',
      command: 'JMX_PORT=9999 bin/kafka-server-start.sh -daemon config/server.properties',
      typed: { env: { KAFKA_JMX_OPTS: '-Dcom.sun.management.jmxremote' } },
      given: kafka => {
        const settings = join(kafka.home(0), 'config/server.properties')
        appendFileSync(settings, `http.listener=${httpAddress(kafka)}\n`)
      },
      differs: 'no port is opened for JMX, which is Java; the log says where the same beans are',
      check: async kafka => {
        await until('there are metrics', async () => (await get(kafka, '/metrics')) !== '')
        const [pid] = kafka.nodePids()
        const sockets = await kafka.ok(`ss -ntlpH | grep "pid=${pid},"`)
        // The node listens for clients, other nodes and monitoring.
        expect(sockets.trim().split('\n')).toHaveLength(3)
        expect(await kafka.ok('cat logs/server.log')).toContain('/jolokia')
      },
    },
    {
      id: 'monitoring-5',
      what: '`KAFKA_JMX_OPTS`',
      differs: 'accepted without effect',
      // The running node was started with this variable.
      check: kafka => get(kafka, '/livez'),
    },
    {
      id: 'monitoring-6',
      what: 'beans as `kafka.server:type=BrokerTopicMetrics,name=MessagesInPerSec`',
      differs: 'they are read over HTTP, at `/jolokia` of `http.listener`',
      check: async kafka => {
        const bean = 'kafka.server:type=BrokerTopicMetrics,name=MessagesInPerSec'
        expect(await get(kafka, `/jolokia/read/${bean}`)).toContain('"OneMinuteRate"')
      },
    },
    {
      id: 'monitoring-1',
      command: './bin/cmak -Dconfig.file=conf/application.conf -Dhttp.port=8080',
      untried: `${noCmak}; [the console](/docs/operate/console.md) has its functions`,
    },
    {
      id: 'monitoring-2',
      what: 'CMAK on port 9000, with a password',
      differs:
        'with our image in its place, the service is [the console](/docs/operate/console.md#run-a-standalone-console)',
      proof: [
        'packages/cli/test/console.ci.test.ts',
        "with CMAK's variables the console has its login, its health check and its paths",
      ],
    },
    {
      id: 'monitoring-3',
      what: '`curl -f http://127.0.0.1:9000/api/health`',
      differs: 'the console serves it, and so does the HTTP port of every node',
      check: async kafka => expect(await get(kafka, '/api/health')).toBe('healthy'),
    },
    {
      id: 'monitoring-7',
      what: 'zkWeb, a web page that shows what Kafka has in ZooKeeper',
      untried:
        'a program for ZooKeeper, which does not hold the metadata; `zookeeper-shell.sh` shows brokers and topics',
    },
  ],
}
