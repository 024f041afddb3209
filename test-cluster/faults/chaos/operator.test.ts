import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, expect, test } from 'vitest'
import { allocatePorts } from '@trimaran/test-support/ports'
import { chaosRunIn, faultsOfKeptRun } from './chaos-run.ts'

const scratch = mkdtempSync(join(tmpdir(), 'trimaran-operator-'))
afterAll(() => rmSync(scratch, { recursive: true, force: true }))

const timeout = 240_000
const run = { scratch, port: await allocatePorts(), timeout }

test(
  'the node that went down last loses partitions, starts first, and erases nothing',
  { timeout },
  async () => {
    const round = ['--scenario', 'operator', '--duration', '1', '--rate', '100', '--seed', '92']
    expect(await faultsOfKeptRun(run, ...round)).toEqual([
      'stop',
      'kill',
      'stop',
      'remove-partitions',
    ])
  },
)

test('a cluster that cannot tolerate the loss of a node is rejected', { timeout }, async () => {
  const args = ['--scenario', 'operator', '--nodes', '1']
  const running = chaosRunIn(scratch)(run.port, join(scratch, 'none.jsonl'), ...args)
  const { code, stderr } = await running.outcome()
  expect(code).toBe(2)
  expect(stderr).toContain('operator needs at least 3 nodes, not 1.')
})
