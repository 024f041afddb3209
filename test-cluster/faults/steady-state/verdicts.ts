/** Checks the verdict of `trimaran why --check` in both directions. */
import { setTimeout as sleep } from 'node:timers/promises'
import { run } from '../../support/run.ts'
import { builtCli } from './cluster.ts'

export interface Verdict {
  /** `none` means that the command failed without a verdict. */
  readonly status: 'healthy' | 'unhealthy' | 'none'
  readonly text: string
}

export type ReadVerdict = () => Promise<Verdict>

const unhealthyExitCode = 4
/** Exit code 5 raises no alarm either: no rule applies, but a crash has left some doubt. */
const noAlarmExitCodes: readonly (number | null)[] = [0, 5]

export async function readVerdict(connectionArguments: readonly string[]): Promise<Verdict> {
  const args = [builtCli, 'why', '--check', '--json', ...connectionArguments]
  const { code, stdout, stderr } = await run(process.execPath, args, { timeoutMs: 120_000 })
  if (!noAlarmExitCodes.includes(code) && code !== unhealthyExitCode)
    return { status: 'none', text: `exit code ${code}: ${stderr.trim()}` }
  const { verdict } = JSON.parse(stdout) as {
    verdict: { rule: string; sentence: string; why: string | null; unchecked: string[] }
  }
  const { rule, sentence, why, unchecked } = verdict
  const text = [`${rule}:`, sentence, why ?? '', ...unchecked].join(' ').trim()
  return { status: code === unhealthyExitCode ? 'unhealthy' : 'healthy', text }
}

/**
 * Polls until the verdict is the expected one. Throws if a verdict that was requested after
 * `graceMs` still differs, so a slow command cannot cause a failure by itself.
 */
export async function requireVerdict(
  read: ReadVerdict,
  expected: 'healthy' | 'unhealthy',
  { graceMs, intervalMs }: { readonly graceMs: number; readonly intervalMs: number },
): Promise<void> {
  const startMs = performance.now()
  for (;;) {
    const elapsedMs = performance.now() - startMs
    const { status, text } = await read()
    if (status === expected) return
    if (elapsedMs >= graceMs) {
      const situation = expected === 'healthy' ? 'after recovery' : 'into an outage'
      const problem = { healthy: 'false health', unhealthy: 'false alarm', none: 'no verdict' }
      throw new Error(`${problem[status]} ${Math.round(elapsedMs / 1000)} s ${situation}: ${text}`)
    }
    await sleep(intervalMs)
  }
}

/**
 * Reads the verdict while clients are stuck for longer than `graceMs`. It only classifies a stall
 * that fails the run anyway, because a client on a busy machine may still resume by itself.
 */
export function watchStall(
  read: ReadVerdict,
  graceMs: number,
): (findProblems: () => string[]) => Promise<string | null> {
  const startMs = performance.now()
  let falseHealth = ''
  return async findProblems => {
    const elapsedMs = performance.now() - startMs
    if (elapsedMs >= graceMs && falseHealth === '' && findProblems().length > 0) {
      const { status } = await read()
      if (status === 'healthy')
        falseHealth = `false health ${Math.round(elapsedMs / 1000)} s into a stall: `
    }
    // The clients may have resumed while the verdict was read.
    const problems = findProblems()
    return problems.length === 0 ? null : falseHealth + problems.join('; ')
  }
}

/** Resolves when the count is unchanged for one interval. */
export async function untilWritesStop(
  countAcknowledged: () => number,
  { graceMs, intervalMs }: { readonly graceMs: number; readonly intervalMs: number },
): Promise<void> {
  const deadlineMs = performance.now() + graceMs
  for (;;) {
    const isLate = performance.now() >= deadlineMs
    const before = countAcknowledged()
    await sleep(intervalMs)
    if (countAcknowledged() === before) return
    if (isLate) throw new Error('writes are still acknowledged without a quorum')
  }
}
