import { execFile } from 'node:child_process'
import { fileURLToPath } from 'node:url'
import { promisify } from 'node:util'
import { buildProcessOptions } from '../simulator-process.ts'
import type { SeedFailure, SeedRange } from './detection.ts'
import { packagesUrl } from './mutation.ts'
import type { BugName } from './mutations.ts'

const script = fileURLToPath(new URL('raft/test/simulation/find-violation.ts', packagesUrl))
/** A full range takes a minute or two, so a run this long is in an infinite loop. */
const hangAfterMs = 600_000

/** Runs seeds in the `raft` package's simulator and returns the first that fails. */
export async function runRaftSeeds(
  { first, last }: SeedRange,
  bug: BugName | null,
): Promise<SeedFailure | null> {
  const { execArgv, env } = buildProcessOptions(bug)
  const args = [...execArgv, script, String(first), String(last)]
  try {
    const options = { env, timeout: hangAfterMs }
    const { stdout } = await promisify(execFile)(process.execPath, args, options)
    const [, seed, message = ''] = /^seed (\d+): (.*)/.exec(stdout) ?? []
    if (seed === undefined) return null
    const kind = message.startsWith('liveness') ? 'liveness' : 'correctness'
    return { seed: Number(seed), failure: { kind, message, stack: '' } }
  } catch (error) {
    const { stderr = '' } = error as { stderr?: string }
    const message = /^\w*Error.*/m.exec(stderr)?.[0] ?? 'the process crashed or timed out'
    return { seed: first, failure: { kind: 'crash', message, stack: stderr } }
  }
}
