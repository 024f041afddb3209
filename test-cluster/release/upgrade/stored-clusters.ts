/** Opens the data that a release has stored, with the check that comes with the fixtures. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { cliMain, runOk } from '../../support/run.ts'

export const storedOptions = { timeout: 300_000, tags: 'needs-release-fixtures' }

export const storedClustersOf = (commits: readonly string[]): string[] =>
  commits.flatMap(commit => [commit, `${commit}-killed`])

/** Returns the output of the check, and rejects if it fails. */
export async function checkStoredCluster(name: string): Promise<string> {
  const cwd = mkdtempSync(join(tmpdir(), 'trimaran-release-'))
  try {
    mkdirSync(join(cwd, 'node_modules/.bin'), { recursive: true })
    const launcher = `#!/bin/sh\nexec '${process.execPath}' '${cliMain}' "$@"\n`
    writeFileSync(join(cwd, 'node_modules/.bin/trimaran'), launcher, { mode: 0o755 })
    const check = join(process.env['TRIMARAN_RELEASED'] ?? '', 'check')
    return (await runOk(check, [name], { cwd, timeoutMs: storedOptions.timeout })).stdout
  } finally {
    rmSync(cwd, { recursive: true })
  }
}
