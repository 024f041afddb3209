import { Readable } from 'node:stream'
import { vi } from 'vitest'
import { run } from '../../../packages/cli/src/program.ts'
import type { Outcome } from './local-cli.ts'
import { watchStopListeners } from './stop-listeners.ts'

/**
 * Runs a command in this process, which is faster than spawning one. Only one may run at a time.
 */
export async function command(
  line: string | readonly string[],
  input: string | Uint8Array = '',
): Promise<Outcome & { readonly bytes: Buffer }> {
  const chunks = { stdout: [] as Buffer[], stderr: [] as Buffer[] }
  const spies = (['stdout', 'stderr'] as const).map(stream =>
    vi.spyOn(process[stream], 'write').mockImplementation((chunk, done) => {
      chunks[stream].push(Buffer.from(chunk))
      if (typeof done === 'function') (done as () => void)()
      return true
    }),
  )
  const stdin = Readable.from([Buffer.from(input)]) as never
  const stdinSpy = vi.spyOn(process, 'stdin', 'get').mockReturnValue(stdin)
  using _ = watchStopListeners()
  try {
    const code = await run([
      'node',
      'trimaran',
      ...(typeof line === 'string' ? line.split(' ') : line),
    ])
    const bytes = Buffer.concat(chunks.stdout)
    return { code, bytes, stdout: String(bytes), stderr: String(Buffer.concat(chunks.stderr)) }
  } finally {
    for (const spy of [...spies, stdinSpy]) spy.mockRestore()
    process.exitCode = undefined
  }
}

/** Returns a variant of `command` that finds the cluster through the environment. */
export const commandFor =
  (bootstrapServers: string): typeof command =>
  async (line, input) => {
    const previous = process.env['TRIMARAN_BOOTSTRAP_SERVER']
    vi.stubEnv('TRIMARAN_BOOTSTRAP_SERVER', bootstrapServers)
    return command(line, input).finally(() => vi.stubEnv('TRIMARAN_BOOTSTRAP_SERVER', previous))
  }
