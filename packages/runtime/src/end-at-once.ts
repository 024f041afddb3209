/** A process that still runs after this time waits for a file operation that never returns. */
const hangsAfterMs = 2_000

/**
 * Ends the process even if a file operation hangs, on a dead disk or share. `process.exit` waits for the thread pool,
 * and so could wait for ever, with connections open and the supervisor waiting. So another process watches the pipe
 * between the two, which closes when this one ends, and kills this one if that does not happen. `lastWords` may hang
 * as well, so they come when the watcher is there.
 */
export function endAtOnce(exitCode: number, lastWords: () => void = () => {}): never {
  try {
    const { spawn } = process.getBuiltinModule('node:child_process')
    const script = `process.stdin.on('end', () => process.exit()).resume()
      setTimeout(() => process.kill(${process.pid}, 'SIGKILL'), ${hangsAfterMs})`
    spawn(process.execPath, ['-e', script], { stdio: ['pipe', 'ignore', 'ignore'], detached: true })
  } catch {
    // There is no watcher. That the process ends is worth more than its exit code.
    lastWords()
    process.kill(process.pid, 'SIGKILL')
  }
  lastWords()
  process.exit(exitCode)
}
