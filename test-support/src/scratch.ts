import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll } from 'vitest'

/** Creates a directory that is removed after the tests of the calling file. */
export function scratchDirectory(): string {
  const directory = mkdtempSync(join(tmpdir(), 'trimaran-server-'))
  afterAll(() => rmSync(directory, { recursive: true, force: true }))
  return directory
}
