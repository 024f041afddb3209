import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { basename, join } from 'node:path'
import { cliMain, type Outcome, Running } from '../../support/run.ts'
import { buildApplication } from './builds.ts'
import type { Framework } from './frameworks.ts'
import { startPostgres } from './postgres.ts'

export const sweepTimeoutMs = 3_600_000

/** Runs `trimaran test` with these options, and copies its output to `progress`. */
export async function runFramework(
  framework: Framework,
  version: string,
  options: readonly string[],
  progress?: NodeJS.WritableStream,
): Promise<Outcome> {
  const { cwd, command } = await buildApplication(framework, version)
  const postgres = framework.needsPostgres ? await startPostgres() : null
  const directory = mkdtempSync(join(tmpdir(), 'trimaran-framework-'))
  try {
    const spec = join(directory, basename(framework.spec))
    const text = readFileSync(join(import.meta.dirname, framework.spec), 'utf8')
    writeFileSync(spec, postgres ? text.replace('localhost:5432', postgres.address) : text)
    const args = [cliMain, 'test', spec, ...options, '--', ...command]
    const running = new Running(process.execPath, args, { cwd })
    for (const stream of [running.child.stdout, running.child.stderr])
      stream?.on('data', (chunk: Buffer) => progress?.write(chunk))
    return await running.outcome(sweepTimeoutMs)
  } finally {
    rmSync(directory, { recursive: true })
    await postgres?.stop()
  }
}
