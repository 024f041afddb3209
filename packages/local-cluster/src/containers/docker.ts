import { spawn, spawnSync } from 'node:child_process'
import { CliError } from '@trimaran/common/tool'
import { formatDuration } from '@trimaran/common/duration'
import { ownProcessGroup } from '@trimaran/runtime/platform/subprocesses'

/** Allows for delays in a busy Docker daemon. */
export const commandTimeoutMs = 60_000
/** The timeout for commands run from an exit handler. */
const exitHandlerTimeoutMs = 10_000
/**
 * The client has no distinct exit code for an unreachable daemon, so match its message. On Windows,
 * it reports that it cannot open the daemon's named pipe.
 */
const daemonUnreachablePattern =
  /Cannot connect to the Docker daemon|if the daemon is running|docker daemon is not running|open \/\/\.\/pipe\/\w+: (?!Access is denied)/

/** The reason is `absent` if the Docker client is not installed or cannot connect to a daemon. */
export class DockerError extends CliError {
  readonly reason: 'absent' | 'failed' | 'timeout'

  constructor(message: string, reason: DockerError['reason']) {
    super(message)
    this.reason = reason
  }
}

/**
 * Runs the `docker` client, which uses the user's context and credentials, and returns its stdout.
 * It runs in its own process group, so that Ctrl-C does not leave a container half started.
 */
export const docker = async (args: readonly string[], timeoutMs?: number): Promise<string> =>
  (await dockerOutput(args, timeoutMs)).stdout

/** Like `docker`, but returns both stdout and stderr. */
export function dockerOutput(
  args: readonly string[],
  timeoutMs = commandTimeoutMs,
): Promise<{ readonly stdout: string; readonly stderr: string }> {
  const command = `docker ${args[0]}`
  return new Promise((resolve, reject) => {
    const child = spawn('docker', args, { stdio: ['ignore', 'pipe', 'pipe'], ...ownProcessGroup() })
    let stdout = ''
    let stderr = ''
    child.stdout.setEncoding('utf8').on('data', (text: string) => (stdout += text))
    child.stderr.setEncoding('utf8').on('data', (text: string) => (stderr += text))
    const timer = setTimeout(() => {
      child.kill('SIGKILL')
      // A child of the client may hold the pipes open.
      child.stdout.destroy()
      child.stderr.destroy()
      reject(new DockerError(`${command} timed out after ${formatDuration(timeoutMs)}.`, 'timeout'))
    }, timeoutMs)
    child.once('error', error => {
      clearTimeout(timer)
      reject(new DockerError(`Cannot run docker: ${error.message}.`, 'absent'))
    })
    child.once('close', code => {
      clearTimeout(timer)
      const reason = daemonUnreachablePattern.test(stderr) ? 'absent' : 'failed'
      if (code === 0) resolve({ stdout, stderr })
      else reject(new DockerError(`${command} failed: ${stderr.trim()}`, reason))
    })
  })
}

/** Runs the client synchronously and ignores failures, for use in an exit handler. */
export function dockerSync(args: readonly string[]): void {
  spawnSync('docker', args, { stdio: 'ignore', timeout: exitHandlerTimeoutMs })
}
