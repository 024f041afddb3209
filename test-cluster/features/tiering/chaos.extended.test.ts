import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, expect, test } from 'vitest'
import { chaosRunIn, faultsOfKeptRun } from '../../faults/chaos/chaos-run.ts'
import { allocatePorts } from '@trimaran/test-support/ports'

const scratch = mkdtempSync(join(tmpdir(), 'trimaran-object-store-'))
afterAll(() => rmSync(scratch, { recursive: true, force: true }))

const timeout = 600_000
const run = { scratch, port: await allocatePorts(), timeout }
const scenario = ['--scenario', 'object-store']

test('store faults, crashes and replaced disks lose no record', { timeout }, async () => {
  const faults = await faultsOfKeptRun(run, ...scenario, '--groups', '--duration', '60')
  expect(new Set(faults)).toEqual(
    new Set(['fail-store', 'hang-store', 'flaky-store', 'kill', 'new-disk']),
  )
})

test('a run fails if nothing reaches the store', { timeout }, async () => {
  const quota = ['--override', 'remote.log.manager.copy.max.bytes.per.second=1']
  const args = [...scenario, ...quota, '--duration', '1']
  const running = chaosRunIn(scratch)(run.port, join(scratch, 'stalled.jsonl'), ...args)
  const { code, stdout } = await running.outcome(timeout - 10_000)
  expect(code).toBe(1)
  expect(JSON.parse(stdout)).toMatchObject({
    lost: 0,
    doubts: expect.arrayContaining([expect.stringContaining('offsets are not uploaded')]),
  })
})
