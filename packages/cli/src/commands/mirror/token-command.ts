/**
 * Runs `--source-token-command`. It is deliberately not a client property, so that no properties
 * file, saved context, environment variable or dynamic config can start a program.
 */
import { spawn } from 'node:child_process'
import { formatDuration } from '@trimaran/common/duration'
import { authenticationError } from '@trimaran/client/errors'
import { isBearerToken } from '@trimaran/client/sasl/oauth-bearer'
import { killProcessGroup, ownProcessGroup } from '@trimaran/runtime/platform/subprocesses'

/** Allows for a cloud CLI that starts slowly and then assumes a role. */
const defaultTimeoutMs = 30_000
/** A signed MSK token has about 2 kB, and a JWT with many claims about 16 kB. */
const outputBytesMax = 65_536
/** These variables can hold or locate the target's credentials. */
const targetVariable = /^(?:TRIMARAN|KAFKA)_/i

/** Errors quote neither the command nor its output, since both may contain secrets. */
export function runTokenCommand(command: string, timeoutMs = defaultTimeoutMs): Promise<string> {
  if (command.trim() === '')
    return Promise.reject(authenticationError('--source-token-command is empty.'))
  const env = Object.fromEntries(
    Object.entries(process.env).filter(([name]) => !targetVariable.test(name)),
  )
  return new Promise((resolve, reject) => {
    const child = spawn(command, {
      shell: true,
      env,
      stdio: ['ignore', 'pipe', 'ignore'],
      ...ownProcessGroup(),
    })
    const fail = (problem: string): void => {
      clearTimeout(timer)
      reject(
        authenticationError(
          `--source-token-command ${problem}. Run it in a terminal to see its output.`,
        ),
      )
    }
    const kill = (problem: string): void => {
      killProcessGroup(child)
      child.stdout.destroy()
      fail(problem)
    }
    const timer = setTimeout(() => kill(`timed out after ${formatDuration(timeoutMs)}`), timeoutMs)
    let output = Buffer.alloc(0)
    child.stdout.on('data', (chunk: Buffer) => {
      output = Buffer.concat([output, chunk])
      if (output.length > outputBytesMax) kill(`printed more than ${outputBytesMax} bytes`)
    })
    child.on('error', ({ code }: NodeJS.ErrnoException) => fail(`could not be started (${code})`))
    child.on('close', (code, signal) => {
      if (code !== 0) return fail(`failed with ${signal ?? `exit code ${code}`}`)
      // A token is ASCII, so the next check also rejects every other encoding.
      const token = output.toString().trim()
      if (!isBearerToken(token)) return fail('must print only a token, in ASCII')
      clearTimeout(timer)
      resolve(token)
    })
  })
}
