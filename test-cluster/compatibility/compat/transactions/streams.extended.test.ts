import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Prng } from '@trimaran/common'
import type { ConsumedRecord } from '@trimaran/client'
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest'
import { kafkaVersion } from '@trimaran/test-support/kafka-version'
import { CliCluster } from '../../../support/cli-cluster.ts'
import { copyJars, javaArguments, hasJava } from '../../../support/java.ts'
import { allocatePorts } from '@trimaran/test-support/ports'
import { measured, Running, until } from '../../../support/run.ts'
import { TransactionProbe } from '../../../support/transaction-probe.ts'

const timeout = 660_000
/** The application may have to restore its state and rejoin its group before it continues. */
const progressTimeoutMs = 180_000
const pollPauseMs = 100
const lineCount = 100_000
const wordsPerLine = 3

const prng = new Prng(1)
const lines = Array.from({ length: lineCount }, () =>
  Array.from({ length: wordsPerLine }, () => `word${prng.between(1, 200)}`).join(' '),
)

function expectedCounts(): Map<string, number> {
  const counts = new Map<string, number>()
  for (const word of lines.flatMap(line => line.split(' ')))
    counts.set(word, (counts.get(word) ?? 0) + 1)
  return counts
}

const countOf = ({ key, value }: ConsumedRecord): [string, number] => [
  Buffer.from(key ?? []).toString(),
  Number(Buffer.from(value ?? []).toString()),
]

describe.skipIf(!hasJava())('Kafka Streams with exactly_once_v2', { timeout }, () => {
  let directory: string
  let cluster: CliCluster
  let probe: TransactionProbe
  beforeAll(async () => {
    directory = mkdtempSync(join(tmpdir(), 'trimaran-streams-'))
    await copyJars(join(import.meta.dirname, 'streams/pom.xml'), directory, {
      'kafka.version': kafkaVersion,
    })
    cluster = await CliCluster.up({ port: await allocatePorts() })
    probe = new TransactionProbe(cluster.bootstrapServers)
  }, timeout)
  afterAll(async () => {
    rmSync(directory, { recursive: true, force: true })
    await probe?.close()
    await cluster?.down()
  })

  test('counts the words of 100,000 lines exactly, while a leader is killed three times', async () => {
    const input = await probe.newTopic('lines', 3)
    const output = await probe.newTopic('counts', 3)
    const application = new Running('java', [
      `-Djava.io.tmpdir=${directory}`,
      ...javaArguments(directory, join(import.meta.dirname, 'streams/WordCount.java')),
      cluster.bootstrapServers,
      input,
      output,
      join(directory, 'state'),
    ])
    onTestFinished(() => application.kill())

    const reader = await probe.reader(output)
    const counts = new Map<string, number>()
    /** Waits until the committed counts cover at least `least` lines, and returns that number. */
    const untilCounted = (least: number): Promise<number> =>
      until(
        `the words of ${least} lines are counted`,
        async () => {
          application.assertAlive()
          for (const record of await reader.poll()) counts.set(...countOf(record))
          const counted = [...counts.values()].reduce((sum, count) => sum + count, 0) / wordsPerLine
          return counted >= least && counted
        },
        progressTimeoutMs,
        pollPauseMs,
      )

    const leaders = Object.entries({
      'the state of the transaction': (id: string) => probe.coordinatorId(id),
      'a partition of the counts': () => cluster.leaderOf(output, 0),
      'the offsets of the group': () => probe.coordinatorId(output, 'group'),
    })
    // Each kill has a third of the lines, so that the work is not over while the node before it
    // restarts.
    const share = Math.ceil(lineCount / leaders.length)
    for (const [at, [what, findLeader]] of leaders.entries()) {
      const written = Math.min((at + 1) * share, lineCount)
      await probe.write(input, lines.slice(at * share, written))
      const counted = await untilCounted(at * share + 1)
      const id = await until('a transaction is open', async () =>
        (await probe.idsIn('Ongoing')).find(each => each.startsWith(output)),
      )
      const nodeId = await findLeader(id)
      process.kill(cluster.pid(nodeId), 'SIGKILL')
      measured(
        `node ${nodeId}, which led ${what}, was killed at line ${Math.round(counted)} of ${written}`,
      )
      await untilCounted(written - share / 2).finally(() => cluster.one('restart', nodeId))
      await cluster.whenHealed()
      expect(counted).toBeLessThan(written)
    }
    await untilCounted(lineCount)
    application.end()
    expect(await application.outcome(progressTimeoutMs)).toMatchObject({ code: 0 })
    expect(new Map((await probe.records(output)).map(countOf))).toEqual(expectedCounts())
  })
})
