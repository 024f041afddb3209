import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileFaults, isFileFault } from '@trimaran/chaos/faults'
import { afterAll, expect, test } from 'vitest'
import { allocatePorts } from '@trimaran/test-support/ports'
import { faultsOfKeptRun } from './chaos-run.ts'

const scratch = mkdtempSync(join(tmpdir(), 'trimaran-operator-'))
afterAll(() => rmSync(scratch, { recursive: true, force: true }))

const timeout = 1_200_000
const run = { scratch, port: await allocatePorts(), timeout }

test('five minutes of operator faults lose nothing', { timeout }, async () => {
  const faults = await faultsOfKeptRun(run, '--scenario', 'operator', '--duration', '300')
  expect(new Set(faults.filter(isFileFault)).size).toBeGreaterThan(3)
})

test('no file fault loses anything', { timeout }, async () => {
  const file = join(import.meta.dirname, 'every-harm.ts')
  const faults = await faultsOfKeptRun(run, '--scenario', file, '--duration', '1')
  expect(faults.filter(isFileFault)).toEqual([...fileFaults, ...fileFaults])
})
