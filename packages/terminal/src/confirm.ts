import { createInterface } from 'node:readline/promises'

interface Terminal {
  readonly input: NodeJS.ReadableStream & { readonly isTTY?: boolean }
  readonly output: NodeJS.WritableStream
}

/**
 * Asks a user to confirm by typing `yes`. Without a terminal the answer is true: the author of a script has decided
 * already.
 */
export async function confirmed(
  question: string,
  { input, output }: Terminal = { input: process.stdin, output: process.stderr },
): Promise<boolean> {
  if (input.isTTY !== true) return true
  const terminal = createInterface({ input, output })
  try {
    return (await terminal.question(`${question} Type yes to go on: `)).trim() === 'yes'
  } finally {
    terminal.close()
  }
}
