import { exitCodes } from '@trimaran/common/tool'
import type { Health } from '@trimaran/diagnostics/health'
import { printNotice } from '@trimaran/terminal/output'

/**
 * Sets the exit code of `--check`, which passes only if it saw the evidence and found no problem.
 */
export function applyCheck({
  rule,
  unchecked,
  hasHiddenEvidence,
}: Pick<Health, 'rule' | 'unchecked' | 'hasHiddenEvidence'>): void {
  // `well` means that no health rule found a problem.
  if (rule === 'well' && !hasHiddenEvidence) return
  process.exitCode = exitCodes.partialFailure
  if (rule === 'well')
    printNotice(`--check failed, because it could not check ${unchecked.join('; ')}.`)
}
