import { createInterface } from 'node:readline/promises'

interface Terminal {
  readonly input: NodeJS.ReadableStream & { readonly isTTY?: boolean }
  readonly output: NodeJS.WritableStream
}

/**
 * Asks the user to confirm by typing `yes`. Returns true without prompting if stdin is not a
 * terminal, so that scripts are not blocked.
 */
export async function confirm(
  question: string,
  { input, output }: Terminal = { input: process.stdin, output: process.stderr },
): Promise<boolean> {
  if (input.isTTY !== true) return true
  const terminal = createInterface({ input, output })
  try {
    return (await terminal.question(`${question} Type yes to continue: `)).trim() === 'yes'
  } finally {
    terminal.close()
  }
}
