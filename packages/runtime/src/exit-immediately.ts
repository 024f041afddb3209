/** A process that has not exited after this time is blocked in a file operation. */
const killAfterMs = 2_000

/**
 * Exits the process even if a file operation hangs on a dead disk or network share. `process.exit`
 * waits for the thread pool, so it could block forever with connections still open. A watchdog
 * process therefore kills this one unless the pipe between them closes in time. `beforeExit` may
 * hang too, so it runs after the watchdog has been spawned.
 */
export function exitImmediately(exitCode: number, beforeExit: () => void = () => {}): never {
  try {
    const { spawn } = process.getBuiltinModule('node:child_process')
    const script = `process.stdin.on('end', () => process.exit()).resume()
      setTimeout(() => process.kill(${process.pid}, 'SIGKILL'), ${killAfterMs})`
    spawn(process.execPath, ['-e', script], { stdio: ['pipe', 'ignore', 'ignore'], detached: true })
  } catch {
    // The watchdog could not be spawned. Terminating matters more than the exit code.
    beforeExit()
    process.kill(process.pid, 'SIGKILL')
  }
  beforeExit()
  process.exit(exitCode)
}
