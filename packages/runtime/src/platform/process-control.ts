/** Stops, kills and pauses a process that has been identified as a node (process-identity.ts). */
import { CliError } from '@trimaran/common/tool'
import { errorCodeOf, isWindows } from './system.ts'

/** Returns the reason why this platform cannot pause a process, or null if it can. */
export const pauseUnsupportedReason = (): string | null =>
  isWindows()
    ? 'Windows cannot pause or resume a process. To pause nodes, run the cluster in WSL or with docker-compose.'
    : null

/** Does nothing if the process has exited. */
export function sendSignal(pid: number, name: NodeJS.Signals): void {
  const reason = name === 'SIGSTOP' || name === 'SIGCONT' ? pauseUnsupportedReason() : null
  if (reason !== null) throw new CliError(reason)
  try {
    process.kill(pid, name)
  } catch (error) {
    if (errorCodeOf(error) !== 'ESRCH') throw explainDenial(error, pid)
  }
}

/** Starts a controlled shutdown. Resolves with false if the node can only be killed. */
export async function requestStop(pid: number, pipeIdFile: string): Promise<boolean> {
  if (isWindows()) {
    const { sendStop } = await import('./stop-pipe.ts')
    return sendStop(pid, pipeIdFile).catch((error: unknown) => {
      throw explainDenial(error, pid)
    })
  }
  // A paused process handles SIGTERM only after it is resumed.
  sendSignal(pid, 'SIGCONT')
  sendSignal(pid, 'SIGTERM')
  return true
}

/** Called in a node's process, so that `requestStop` can reach it through the same file. */
export async function acceptStopRequests(pipeIdFile: string): Promise<void> {
  if (isWindows()) await (await import('./stop-pipe.ts')).listenForStop(pipeIdFile)
}

const explainDenial = (error: unknown, pid: number): unknown =>
  errorCodeOf(error) === 'EPERM' || errorCodeOf(error) === 'EACCES'
    ? new CliError(
        `Permission to control process ${pid} was denied. Run this command as the user who started the node.`,
      )
    : error
