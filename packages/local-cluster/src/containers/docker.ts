import { spawn, spawnSync } from 'node:child_process'
import { CliError } from '@trimaran/common/tool'

/** A stop takes 20 s at most, and a busy engine some more. */
const commandTimeoutMs = 60_000
/** A process that is ending waits no longer than this for a command. */
const lastCommandTimeoutMs = 10_000
/** The client has no exit code for this, only these words. */
const noEngine = /Cannot connect to the Docker daemon|if the daemon is running/

/** Docker is `absent` if its client is not installed or has no engine to connect to. */
export class DockerError extends CliError {
  readonly reason: 'absent' | 'failed' | 'timeout'

  constructor(message: string, reason: DockerError['reason']) {
    super(message)
    this.reason = reason
  }
}

/**
 * Runs the `docker` client, which knows the user's context and credentials, and returns its output. It gets a process
 * group of its own, so that Ctrl-C does not leave a container half started.
 */
export const docker = async (args: readonly string[], timeoutMs?: number): Promise<string> =>
  (await dockerOutput(args, timeoutMs)).stdout

/** Works like `docker`, for a command that answers on both streams. */
export function dockerOutput(
  args: readonly string[],
  timeoutMs = commandTimeoutMs,
): Promise<{ readonly stdout: string; readonly stderr: string }> {
  const command = `docker ${args[0]}`
  return new Promise((resolve, reject) => {
    const child = spawn('docker', args, { stdio: ['ignore', 'pipe', 'pipe'], detached: true })
    let stdout = ''
    let stderr = ''
    child.stdout.setEncoding('utf8').on('data', (text: string) => (stdout += text))
    child.stderr.setEncoding('utf8').on('data', (text: string) => (stderr += text))
    const timer = setTimeout(() => {
      child.kill('SIGKILL')
      // A child of the client may hold the pipes open.
      child.stdout.destroy()
      child.stderr.destroy()
      reject(new DockerError(`${command} did not answer within ${timeoutMs / 1000} s.`, 'timeout'))
    }, timeoutMs)
    child.once('error', error => {
      clearTimeout(timer)
      reject(new DockerError(`docker cannot be run: ${error.message}.`, 'absent'))
    })
    child.once('close', code => {
      clearTimeout(timer)
      const reason = noEngine.test(stderr) ? 'absent' : 'failed'
      if (code === 0) resolve({ stdout, stderr })
      else reject(new DockerError(`${command} failed: ${stderr.trim()}`, reason))
    })
  })
}

/** Runs the client for a process that is ending, and can do nothing about a failure. */
export function dockerSync(args: readonly string[]): void {
  spawnSync('docker', args, { stdio: 'ignore', timeout: lastCommandTimeoutMs })
}
