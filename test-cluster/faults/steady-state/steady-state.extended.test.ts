import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { allocatePorts } from '@trimaran/test-support/ports'
import { expect, test } from 'vitest'
import { directoryBucket } from './bucket.ts'
import { runSteadyState } from './steady-state.ts'

const durationMs = 16 * 60_000

test.skipIf(process.platform !== 'linux')(
  'under churn, resource use is flat after warm-up and no acknowledged record is lost',
  { timeout: 2 * durationMs },
  async () => {
    const directory = mkdtempSync(join(tmpdir(), 'trimaran-steady-'))
    const failures = await runSteadyState({
      directory,
      port: await allocatePorts(),
      isUnoptimized: true,
      durationMs,
      roundIntervalMs: 2000,
      bucket: directoryBucket(join(directory, 'bucket')),
    })
    expect(failures, `the samples and logs are in ${directory}`).toEqual([])
    rmSync(directory, { recursive: true })
  },
)
