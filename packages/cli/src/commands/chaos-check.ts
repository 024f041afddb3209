import { readHistory } from '@trimaran/chaos/history-file'
import { checkHistory } from '@trimaran/chaos/history'
import { exitCodes } from '@trimaran/common/tool'
import { verdictLines } from './chaos-verdict.ts'
import { printJson, printLine } from '@trimaran/terminal/output'

/**
 * Checks a history (a log of client operations and their results) for violated guarantees. It may
 * come from `chaos run` or any other client. `verdict.kept` is true if the check passed.
 */
export async function check(
  file: string,
  options: { readonly countAcks1?: boolean; readonly json?: boolean },
): Promise<void> {
  const history = await readHistory(file)
  const checkOptions = { countLeaderAcks: options.countAcks1 === true }
  const verdict = checkHistory(history, checkOptions)
  if (options.json === true) printJson({ ...verdict, history: file })
  else for (const line of verdictLines(verdict, file, checkOptions)) printLine(line)
  if (!verdict.kept) process.exitCode = exitCodes.failed
}
