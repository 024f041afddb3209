import { spawn } from 'node:child_process'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import type { BenchContext } from './measurement.ts'

/**
 * Runs a script of this folder in a process of its own, so that its clusters do not depend on the
 * state of this one. Yields the JSON documents that it prints, one per line.
 */
export async function* linesOfChild<T>(
  context: BenchContext,
  script: string,
  args: readonly string[],
): AsyncGenerator<T> {
  const child = spawn(process.execPath, [join(import.meta.dirname, script), ...args], {
    stdio: ['ignore', 'pipe', 'inherit'],
  })
  context.onEnd(async () => {
    child.kill('SIGKILL')
  })
  const ended = new Promise<number | null>((settle, fail) => {
    child.once('exit', settle)
    child.once('error', fail)
  })
  for await (const line of createInterface({ input: child.stdout })) yield JSON.parse(line) as T
  const code = await ended
  if (code !== 0) throw new Error(`${script} exited with code ${String(code)}`)
}
