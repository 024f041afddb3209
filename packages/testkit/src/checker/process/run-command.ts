/** Runs a command once, such as one that supplies input or lists effects. */
import { formatDuration } from '@trimaran/common/duration'
import { realClock } from '../../support/real-clock.ts'
import { CommandError } from './command-error.ts'
import { describeCommand, describeExit, missingCommandError } from './descriptions.ts'
import { buildInvocation } from './invocation.ts'
import { launch } from './reaper.ts'
import { RecentOutput } from './recent-output.ts'
import type { Command } from './types.ts'

interface RunOptions {
  readonly brokers: readonly string[]
  readonly stdin?: string | undefined
  readonly timeoutMs: number
  readonly stdoutBytesMax?: number | undefined
  readonly signal?: AbortSignal | undefined
}

/** Allows for 100,000 rows of 160 bytes. */
const defaultStdoutBytesMax = 16 * 1024 * 1024

/** Resolves with the standard output. It settles only after all descendants have exited. */
export async function runCommand(
  command: Command,
  { brokers, stdin = '', timeoutMs, stdoutBytesMax = defaultStdoutBytesMax, signal }: RunOptions,
): Promise<string> {
  signal?.throwIfAborted()
  const invocation = { ...buildInvocation(command, brokers), stdin }
  const output = new RecentOutput()
  let stdout = ''
  let stdoutBytes = 0
  let hasTimedOut = false
  const launched = launch(invocation, (stream, text) => {
    output.append(stream, text)
    if (stream !== 'stdout') return
    stdoutBytes += Buffer.byteLength(text)
    if (stdoutBytes > stdoutBytesMax) launched.kill()
    else stdout += text
  })
  const cancelTimeout = realClock.wakeAt(realClock.monotonicMs() + timeoutMs, () => {
    hasTimedOut = true
    launched.kill()
  })
  const abort = (): void => launched.kill()
  signal?.addEventListener('abort', abort)
  const exit = await launched.ended.finally(() => {
    cancelTimeout()
    signal?.removeEventListener('abort', abort)
  })
  signal?.throwIfAborted()
  const message = (problem: string): string =>
    `${describeCommand(command)} ${problem}.\n\n${output.describe()}`
  if (stdoutBytes > stdoutBytesMax)
    throw new CommandError('output-limit', message(`printed more than ${stdoutBytesMax} bytes`))
  if (hasTimedOut)
    throw new CommandError('timeout', message(`timed out after ${formatDuration(timeoutMs)}`))
  if (exit.code === 0) return stdout
  throw (
    missingCommandError(invocation, exit, output) ??
    new CommandError('failed', message(describeExit(exit)), exit.code)
  )
}
