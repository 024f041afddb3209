import { createInterface } from 'node:readline'
import { CliError } from '@trimaran/common/tool'

interface Terminal {
  readonly input: NodeJS.ReadableStream & { readonly isTTY?: boolean }
  readonly output: NodeJS.WritableStream
}

interface ConsentOptions {
  /** The command's `--yes` option. */
  readonly yes?: boolean | undefined
}

/**
 * Returns true only if the user passed `--yes`, or types `yes` in a terminal. Piped input does not
 * count, because it was written before the question was known.
 */
export async function confirm(
  question: string,
  { yes }: ConsentOptions,
  { input, output }: Terminal = { input: process.stdin, output: process.stderr },
): Promise<boolean> {
  if (yes === true) return true
  if (input.isTTY !== true) {
    output.write(`${question} Cannot ask for confirmation without a terminal.\n`)
    return false
  }
  const terminal = createInterface({ input, output })
  const answer = await new Promise<string | null>(resolve => {
    // Ctrl-D and Ctrl-C close the interface without an answer.
    terminal.once('close', () => resolve(null))
    terminal.question(`${question} Type yes to continue: `, resolve)
  })
  terminal.close()
  if (answer === null) output.write('\n')
  return answer?.trim() === 'yes'
}

/** Throws unless `confirm` returns true. `outcome` is a sentence that says what was not done. */
export async function requireConfirmation(
  question: string,
  options: ConsentOptions,
  outcome = 'Nothing was changed.',
): Promise<void> {
  if (!(await confirm(question, options)))
    throw new CliError(`${outcome} To consent without a prompt, add --yes.`)
}
