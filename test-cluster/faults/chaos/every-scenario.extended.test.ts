import { randomInt } from 'node:crypto'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { scenarios } from 'trimaran/chaos'
import { afterAll, expect, test } from 'vitest'
import { allocatePorts } from '@trimaran/test-support/ports'
import { chaosRunIn } from './chaos-run.ts'

const scratch = mkdtempSync(join(tmpdir(), 'trimaran-scenarios-'))
afterAll(() => rmSync(scratch, { recursive: true, force: true }))

/** unclean-election must lose records, which command.test.ts checks. */
const names = scenarios.map(({ name }) => name).filter(name => name !== 'unclean-election')

test.each(names)('%s loses nothing with a random seed', { timeout: 660_000 }, async name => {
  const seed = String(randomInt(1, 1_000_000))
  const options = ['--scenario', name, '--duration', '30', '--seed', seed]
  const history = join(scratch, `${name}.jsonl`)
  const running = chaosRunIn(scratch)(await allocatePorts(), history, ...options)
  const { code, stdout, stderr } = await running.outcome(630_000)
  expect({ seed, code, stdout, stderr }).toMatchObject({ code: 0 })
})
