import { exitCodes } from '@trimaran/common/tool'
import type { Health } from '@trimaran/diagnostics/health'
import { printNotice } from '@trimaran/terminal/output'

/**
 * No problem was found, but some evidence does not exist. The operator has nothing to fix, so a
 * monitor must be able to tell this from a failure. `trimaran test` has the same code for a result
 * that is not fully tested.
 */
const inconclusiveExitCode = 5

/** Sets the exit code of `--check`, which is 0 only for a cluster that is known to be healthy. */
export function applyCheck({
  status,
  rule,
  unchecked,
  hasHiddenEvidence,
}: Pick<Health, 'status' | 'rule' | 'unchecked' | 'hasHiddenEvidence'>): void {
  if (status === 'healthy') return
  // `well` means that no health rule found a problem.
  const isInconclusive = rule === 'well' && !hasHiddenEvidence
  process.exitCode = isInconclusive ? inconclusiveExitCode : exitCodes.partialFailure
  if (rule !== 'well') return
  const outcome = isInconclusive ? 'is inconclusive' : 'failed'
  printNotice(`--check ${outcome}, because it could not check ${unchecked.join('; ')}.`)
}
