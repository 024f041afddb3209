import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { inspect } from 'node:util'
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, test } from 'vitest'
import { CliCluster } from '../../../support/cli-cluster.ts'
import { allocatePorts } from '@trimaran/test-support/ports'
import { TransactionProbe } from '../../../support/transaction-probe.ts'
import { buildPrograms, type Program } from '../clients/toolchains.ts'
import type { TransactionalClient } from './client.ts'
import { kafkaJsClient } from './kafkajs-client.ts'
import { platformaticClient } from './platformatic-client.ts'
import { programClient } from './program-client.ts'

const buildTimeoutMs = 900_000
const timeout = 180_000

let directory: string
let programs: readonly Program[]
let cluster: CliCluster
let probe: TransactionProbe
beforeAll(async () => {
  directory = mkdtempSync(join(tmpdir(), 'trimaran-transactions-'))
  programs = (await buildPrograms(directory, 'transactions')).programs
  cluster = await CliCluster.up({ port: await allocatePorts() })
  probe = new TransactionProbe(cluster.bootstrapServers)
}, buildTimeoutMs)
afterAll(async () => {
  rmSync(directory, { recursive: true, force: true })
  await probe?.close()
  await cluster?.down()
})

/** Returns null if this machine cannot build the client. */
function connect(name: string): TransactionalClient | null {
  if (name === 'kafkajs') return kafkaJsClient(cluster.brokers)
  if (name === 'platformatic') return platformaticClient(cluster.brokers)
  const program = programs.find(({ id }) => id === name)
  if (program === undefined) return null
  return programClient(program.command, [...program.args, cluster.bootstrapServers])
}

/** Returns a value of each word for each of three partitions, sorted. */
const valuesOf = (...words: string[]): string[] =>
  words.flatMap(word => [0, 1, 2].map(partition => `${word} ${partition}`)).toSorted()

describe.each(['kafkajs', 'platformatic', 'franz-go', 'confluent'])('%s', { timeout }, name => {
  let client: TransactionalClient
  let topic: string
  beforeEach(async ({ skip }) => {
    client = connect(name) ?? skip('the client cannot be built here')
    topic = await probe.newTopic(name, 3)
  })
  afterEach(() => client?.close())

  const begin = (producer: string, word: string) =>
    client.begin({ producer, id: topic, topic, values: valuesOf(word) })
  const read = async (count: number) => (await client.read({ topic, count })).toSorted()

  test('commits and aborts, and read_committed shows what was committed and no more', async () => {
    await begin('only', 'first')
    expect(await probe.ends(topic, { readCommitted: true })).toEqual([0, 0, 0])
    await client.end({ producer: 'only', isCommit: true })
    await begin('only', 'undone')
    await client.end({ producer: 'only', isCommit: false })
    await begin('only', 'last')
    await client.end({ producer: 'only', isCommit: true })
    expect(await probe.values(topic, { readCommitted: false })).toEqual(
      valuesOf('first', 'undone', 'last'),
    )
    expect(await read(6)).toEqual(valuesOf('first', 'last'))
  })

  test('a second producer with the same id fences the first, whose transaction is aborted', async () => {
    await begin('old', 'stale')
    await begin('new', 'fresh')
    const rejection = await client
      .end({ producer: 'old', isCommit: true })
      .catch((error: unknown) => error)
    expect(inspect(rejection, { depth: 5 })).toMatch(/_FENCED|INVALID_PRODUCER_EPOCH/)
    await client.end({ producer: 'new', isCommit: true })
    expect(await probe.values(topic, { readCommitted: false })).toEqual(valuesOf('stale', 'fresh'))
    expect(await read(3)).toEqual(valuesOf('fresh'))
  })

  test('the offset of a group moves with a commit and stays with an abort', async () => {
    const source = await probe.newTopic('source', 1)
    await probe.write(source, ['a', 'b', 'c'])
    for (const isCommit of [true, false, true]) {
      await client.copy({ id: topic, source, topic, isCommit })
      // The Node clients do not request stable offsets, so wait until the marker is written.
      await probe.untilState(topic, isCommit ? 'CompleteCommit' : 'CompleteAbort')
    }
    expect(await probe.values(topic, { readCommitted: false })).toEqual(['a', 'b', 'b'])
    expect(await read(2)).toEqual(['a', 'b'])
  })
})
