import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, expect, test } from 'vitest'
import { chaosRunIn, faultsOfKeptRun } from '../../faults/chaos/chaos-run.ts'
import { allocatePorts } from '@trimaran/test-support/ports'

const scratch = mkdtempSync(join(tmpdir(), 'trimaran-log-dirs-'))
afterAll(() => rmSync(scratch, { recursive: true, force: true }))

const timeout = 600_000
const run = { scratch, port: await allocatePorts(), timeout }

test('failed directories and crashes during moves lose no record', { timeout }, async () => {
  const faults = await faultsOfKeptRun(run, '--scenario', 'log-dirs', '--duration', '60')
  expect(new Set(faults)).toEqual(
    new Set(['fail-log-dir', 'lose-log-dir', 'kill-during-move', 'cut-power-during-move']),
  )
})

test.each(['blackout', 'operator'])(
  '%s loses no record with three directories per node',
  { timeout },
  async scenario => {
    const args = ['--scenario', scenario, '--log-dirs', '3', '--duration', '30']
    expect(await faultsOfKeptRun(run, ...args)).not.toEqual([])
  },
)

test.each([
  ['--scenario log-dirs --log-dirs 1', 'needs --log-dirs 2 or more'],
  ['--scenario log-dirs --dir absent', 'runs only on a temporary cluster'],
  ['--log-dirs 2 --dir absent', '--log-dirs applies only to a temporary cluster'],
  ['--log-dirs 33', '--log-dirs must be at most 32'],
])('chaos run %s is a usage error', async (args, message) => {
  const running = chaosRunIn(scratch)(run.port, join(scratch, 'none.jsonl'), ...args.split(' '))
  expect(await running.outcome()).toMatchObject({
    code: 2,
    stderr: expect.stringContaining(message),
  })
})
