/** Checks the verdict of `trimaran why --check` in both directions. */
import { setTimeout as sleep } from 'node:timers/promises'
import { run } from '../support/run.ts'
import { builtCli } from './cluster.ts'

export interface Verdict {
  /** `none` means that the command failed without a verdict. */
  readonly status: 'healthy' | 'unhealthy' | 'none'
  readonly text: string
}

export type ReadVerdict = () => Promise<Verdict>

const unhealthyExitCode = 4

export async function readVerdict(connectionArguments: readonly string[]): Promise<Verdict> {
  const args = [builtCli, 'why', '--check', '--json', ...connectionArguments]
  const { code, stdout, stderr } = await run(process.execPath, args, { timeoutMs: 120_000 })
  if (code !== 0 && code !== unhealthyExitCode)
    return { status: 'none', text: `exit code ${code}: ${stderr.trim()}` }
  const { verdict } = JSON.parse(stdout) as {
    verdict: { rule: string; sentence: string; why: string | null; unchecked: string[] }
  }
  const { rule, sentence, why, unchecked } = verdict
  const text = [`${rule}:`, sentence, why ?? '', ...unchecked].join(' ').trim()
  return { status: code === 0 ? 'healthy' : 'unhealthy', text }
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
