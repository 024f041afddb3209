import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, expect, test } from 'vitest'
import { allocatePorts } from '@trimaran/test-support/ports'
import { chaosRunIn } from './chaos-run.ts'

const scratch = mkdtempSync(join(tmpdir(), 'trimaran-group-types-'))
afterAll(() => rmSync(scratch, { recursive: true, force: true }))

test.each(['leader-kill', 'partition'])(
  'groups of all types keep their guarantees under %s',
  { timeout: 300_000 },
  async scenario => {
    const options = ['--scenario', scenario, '--groups', '--transactions', '--duration', '30']
    const running = chaosRunIn(scratch)(
      await allocatePorts(),
      join(scratch, `${scenario}.jsonl`),
      ...options,
    )
    const { code, stdout } = await running.outcome(280_000)
    const { evidence, doubts, groups } = JSON.parse(stdout)
    expect({ code, evidence, doubts }).toEqual({ code: 0, evidence: [], doubts: [] })
    const [classic, consumer, share] = groups
    expect(Math.min(classic.generations, consumer.generations)).toBeGreaterThan(2)
    expect(share.confirmed).toBeGreaterThan(1000)
  },
)
