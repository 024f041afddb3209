import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { onTestFinished } from 'vitest'
import type { Conditions } from '../conditions.ts'
import type { Figure } from '../figures.ts'

export const conditions: Conditions = {
  date: '2026-01-02',
  version: '1.2.3',
  commit: 'abc1234',
  cpu: 'a processor',
  cores: 2,
  memoryGib: 8,
  system: 'linux 6 x64',
  node: 'v24.0.0',
  loadBefore: 0.5,
}

export const figure = (samples: readonly number[], must: Figure['must'] = []): Figure => ({
  name: 'kill → ack',
  unit: 'ms',
  samples,
  must,
})

/** Returns an empty directory that is removed after the test. */
export function scratchDirectory(): string {
  const directory = mkdtempSync(join(tmpdir(), 'trimaran-bench-test-'))
  onTestFinished(() => rmSync(directory, { recursive: true, force: true }))
  return directory
}
