/** The faults and scenarios that only commands get. */
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, describe, test } from 'vitest'
import { sweep } from '@trimaran/test-support/testkit/sweep'

const root = mkdtempSync(join(tmpdir(), 'trimaran-command-faults-'))
afterAll(() => rmSync(root, { recursive: true }))

const command = [process.execPath, join(import.meta.dirname, 'pipeline-process.ts')]
const orders = Array.from({ length: 18 }, (_, at) => ({ key: `o${at}`, value: `o${at}` }))

function sweepPipeline(fault: string, bug?: string) {
  const isTransactional = fault === 'transaction-timeout' || fault === 'lost-produce-response'
  const body = async ({ cluster, run }) => {
    const records = orders.map((order, at) => ({ ...order, partition: at % 3 }))
    await cluster.createTopic({ name: 'orders', records, partitions: 3 })
    await cluster.createTopic({ name: 'invoices', partitions: 3 })
    const state = join(mkdtempSync(join(root, 'state-')), 'checkpoint')
    const env = { BUG: bug, STATE: state, TRANSACTIONS: isTransactional ? 'billing' : undefined }
    await run({ command, env })
    await cluster.assert[isTransactional ? 'exactlyOnce' : 'atLeastOnce']('invoices', orders)
  }
  const options = { include: [fault], outageMs: 8000, evidenceTimeoutMs: 10_000, timeoutMs: 90_000 }
  return sweep(fault, body, options, { nodes: fault === 'rolling-restart' ? 3 : 1 })
}

const bugs = [
  ['rolling-restart', 'falls back to latest', 'application restart'],
  ['graceful-restart', 'saves only active partitions', 'repeated restarts'],
  ['crash-in-flight', 'commits at revocation', 'after a revocation'],
  ['produce-outage', 'checks the last send', 'partition'],
  ['produce-outage', 'drops after retries', 'mid-stream'],
  ['produce-outage', 'drops at shutdown', 'final flush'],
  ['eviction', 'recovers once', 'repeated evictions'],
  ['scale-out', 'closes without partitions', 'all partitions move'],
  ['transaction-timeout', 'skips an aborted batch', 'the commit of a transaction'],
  ['unknown-topic', 'disables a missing topic', 'input topics'],
]

describe.concurrent('a command', { timeout: 600_000 }, () => {
  test.for(bugs)('fails under %s if it %s', async ([fault, bug, scenario], { expect }) => {
    const { message } = await sweepPipeline(fault, bug)
    expect(message).toMatch(new RegExp(`Missing[^]*Scenario: .*${scenario}`))
  })

  test.for([...new Set(bugs.map(([fault]) => fault)), 'lost-produce-response'])(
    'passes under %s if it is correct',
    async (fault, { expect }) => {
      expect(await sweepPipeline(fault)).toMatchObject({ outcome: 'passed', message: '' })
    },
  )
})
