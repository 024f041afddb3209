import { join } from 'node:path'
import { isolatedEnvironment, runOk } from '../../../support/run.ts'

const buildTimeoutMs = 600_000

/**
 * Builds folders of `go/` into `directory`. With an empty cache, Go also compiles its standard
 * library, and optimization would cost far more CPU time than it saves these programs.
 */
export async function buildGoPrograms(directory: string, names: readonly string[]): Promise<void> {
  const flags = ['-gcflags=all=-N -l -dwarf=false', '-ldflags=-s -w']
  await runOk('go', ['build', ...flags, '-o', directory, ...names.map(name => `./${name}`)], {
    cwd: join(import.meta.dirname, 'go'),
    env: isolatedEnvironment({ GOGC: '400', CGO_ENABLED: '0' }),
    timeoutMs: buildTimeoutMs,
  })
}
