import { apis } from '@trimaran/protocol'
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest'
import { hasApacheKafka, startApache } from '../../../support/apache.ts'
import { CliCluster } from '../../../support/cli-cluster.ts'
import { apacheVersions } from '../../../support/java.ts'
import { allocatePorts } from '@trimaran/test-support/ports'
import { until, type Running } from '../../../support/run.ts'
import { TransactionProbe } from '../../../support/transaction-probe.ts'

const downloadTimeoutMs = 600_000
const toolTimeoutMs = 120_000
const timeout = 300_000
/** Frequent polling would take CPU time from a starting JVM. */
const pollPauseMs = 200
const copier = 'org.apache.kafka.tools.TransactionalMessageCopier'

describe.skipIf(!hasApacheKafka)("transactions of Apache's tools", { timeout }, () => {
  let cluster: CliCluster
  let probe: TransactionProbe
  beforeAll(async () => {
    cluster = await CliCluster.up({ port: await allocatePorts() })
    probe = new TransactionProbe(cluster.bootstrapServers)
  })
  afterAll(async () => {
    await probe?.close()
    await cluster?.down()
  })

  /** Pauses the tool for each check, so that it cannot advance between the check and the kill. */
  async function killInTransaction(tool: Running, id: string): Promise<void> {
    await until(`${id} has a transaction open`, async () => {
      tool.child.kill('SIGSTOP')
      if ((await probe.stateOf(id)) === 'Ongoing') return true
      tool.child.kill('SIGCONT')
      return false
    })
    await tool.kill()
  }

  /** Saves the next member from waiting ten seconds for a dead member's session to expire. */
  async function removeMembers(groupId: string): Promise<void> {
    const coordinator = await probe.client.coordinator(groupId)
    const { groups } = await coordinator.request(apis.describeGroups, { groups: [groupId] })
    const members = (groups[0]?.members ?? []).map(({ memberId }) => ({
      memberId,
      groupInstanceId: null,
    }))
    await coordinator.request(apis.leaveGroup, { groupId, members })
  }

  async function untilWritten(tool: Running, topic: string, readCommitted: boolean): Promise<void> {
    const hasWritten = async (): Promise<boolean> => {
      tool.assertAlive()
      return (await probe.ends(topic, { readCommitted })).some(end => end > 20)
    }
    await until(`${topic} has records`, hasWritten, toolTimeoutMs, pollPauseMs)
  }

  describe.each(apacheVersions)('%s', version => {
    // The first call of a release may have to download it.
    beforeAll(async () => {
      const { stdout, stderr } = await startApache(version, 'kafka-topics', ['--version']).outcome(
        downloadTimeoutMs,
      )
      if (!stdout.includes(version))
        throw new Error(
          `TRIMARAN_APACHE_KAFKA does not run KAFKA_VERSION=${version}:\n${stdout}${stderr}`,
        )
    }, downloadTimeoutMs)

    function start(name: string, line: string): Running {
      const tool = startApache(version, name, line.split(' '))
      onTestFinished(() => tool.kill())
      return tool
    }

    async function finish(tool: Running): Promise<string> {
      const { code, stdout, stderr } = await tool.outcome(toolTimeoutMs)
      if (code !== 0) throw new Error(`the tool ended with ${code}:\n${stderr.slice(-4000)}`)
      return stdout
    }

    async function readCommitted(topic: string, count: number): Promise<string[]> {
      const line = `--bootstrap-server ${cluster.bootstrapServers} --topic ${topic} --from-beginning --isolation-level read_committed --max-messages ${count}`
      const lines = (await finish(start('kafka-console-consumer', line))).split('\n')
      // The consumer of 4.x advertises the new group protocol in a sentence; the values have no
      // spaces.
      return lines.filter(each => /^\S+$/.test(each)).toSorted()
    }

    test('kafka-producer-perf-test commits, and fences an earlier run with its transactional id', async () => {
      const topic = await probe.newTopic('perf', 3)
      const perfTest = (line: string): Running =>
        start(
          'kafka-producer-perf-test',
          `--topic ${topic} --transactional-id ${topic} ${line} --producer-props bootstrap.servers=${cluster.bootstrapServers} transaction.timeout.ms=${timeout}`,
        )
      const earlier = perfTest(
        `--num-records 1000000 --record-size 7 --throughput 50 --transaction-duration-ms ${timeout}`,
      )
      await untilWritten(earlier, topic, false)
      const later = perfTest(
        '--num-records 5000 --record-size 100 --throughput 5000 --transaction-duration-ms 20',
      )
      expect(await finish(later)).toMatch(/^5000 records sent/m)
      // Some releases only print the error and continue.
      const fenced = /(ProducerFenced|InvalidProducerEpoch)Exception/
      await until('the earlier run is fenced', () => fenced.test(earlier.stderr), toolTimeoutMs)
      await earlier.kill()
      const committed = await probe.values(topic)
      expect(committed.map(({ length }) => length)).toEqual(Array.from({ length: 5000 }, () => 100))
      expect(await readCommitted(topic, 5000)).toEqual(committed)
    })

    test('TransactionalMessageCopier copies each record once, though it is killed in a transaction and aborts others', async () => {
      const source = await probe.newTopic('source', 3)
      const topic = await probe.newTopic('copy', 3)
      const values = Array.from({ length: 9000 }, (_, at) => `value-${at}`).toSorted()
      await probe.write(source, values)
      const line = `--broker-list ${cluster.bootstrapServers} --input-topic ${source} --input-partition -1 --output-topic ${topic} --transactional-id ${topic} --consumer-group ${topic} --group-mode --use-group-metadata`
      // With such small transactions the first run is far from its end when it is killed.
      const killed = start(copier, `${line} --transaction-size 2`)
      await untilWritten(killed, topic, true)
      await killInTransaction(killed, topic)
      await removeMembers(topic)
      await finish(start(copier, `${line} --transaction-size 750 --enable-random-aborts`))
      expect(await probe.values(topic)).toEqual(values)
      expect(await readCommitted(topic, values.length)).toEqual(values)
    })
  })
})
