import { join } from 'node:path'
import type { Verdict } from 'trimaran/history'
import { expect } from 'vitest'
import { cliMain, measured, isolatedEnvironment, Running } from '../../support/run.ts'

/**
 * `chaos run` starts a cluster of its own. Its data are in `scratch`, where the test can see and
 * remove them.
 */
export const chaosRunIn =
  (scratch: string) =>
  (port: number, history: string, ...args: readonly string[]): Running => {
    const fixed = ['--json', '--rate', '500', '--seed', '1', '--port', String(port)]
    return new Running(
      process.execPath,
      [cliMain, 'chaos', 'run', ...fixed, '--history', history, ...args],
      { env: isolatedEnvironment({ NO_COLOR: '1', TMPDIR: scratch }) },
    )
  }

/**
 * Returns the faults of a run with compacted topics and transactions, which must pass all checks.
 */
export async function faultsOfKeptRun(
  {
    scratch,
    port,
    timeout,
  }: { readonly scratch: string; readonly port: number; readonly timeout: number },
  ...args: readonly string[]
): Promise<string[]> {
  const running = chaosRunIn(scratch)(
    port,
    join(scratch, 'history.jsonl'),
    '--transactions',
    ...args,
  )
  const { code, stdout } = await running.outcome(timeout - 10_000)
  const verdict = JSON.parse(stdout) as Verdict & { readonly internalErrors: unknown }
  const { evidence, doubts, lost, records, compaction, transactions, progress } = verdict
  const { internalErrors } = verdict
  const outcome = { code, lost, doubts, internalErrors, evidence }
  // The summary of a tier shows the message, but not the diff.
  expect(outcome, `verdict ${JSON.stringify(outcome).slice(0, 2000)}`).toEqual({
    code: 0,
    lost: 0,
    doubts: [],
    internalErrors: [],
    evidence: [],
  })
  expect(compaction.topics).toBe(2)
  expect(transactions.committed).toBeGreaterThan(0)
  measured(`chaos run: ${records.acknowledged} records through ${progress.faults} faults`)
  return progress.each.map(({ fault }) => fault.what)
}
