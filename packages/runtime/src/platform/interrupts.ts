/** Handles the signals that this process receives. */
import { isWindows } from './system.ts'

/** Windows raises SIGBREAK for Ctrl-Break, and SIGHUP when the console window is closed. */
const interruptSignals = ['SIGINT', 'SIGTERM', 'SIGHUP', 'SIGBREAK'] as const
/** Under `npx` or `npm run`, one Ctrl-C is delivered twice: by the terminal and again by npm. */
const duplicateSignalMs = 500

/**
 * Calls `stop` at the first signal. The second exits immediately, but runs the exit handlers, which
 * the default action would not. Returns a function that removes the signal handlers.
 */
export function onInterrupt(stop: () => void): () => void {
  let first: { readonly name: string; readonly atMs: number } | null = null
  const handle = (name: string): void => {
    if (first?.name === name && performance.now() - first.atMs < duplicateSignalMs) return
    if (first !== null) process.exit(130)
    first = { name, atMs: Infinity }
    stop()
    // A duplicate cannot be handled while stopping blocks the event loop, so that time is excluded.
    setImmediate(() => (first = { name, atMs: performance.now() }))
  }
  for (const name of interruptSignals) process.on(name, handle)
  return () => {
    for (const name of interruptSignals) process.off(name, handle)
  }
}

/** Sends SIGTERM to this process. On Windows, `process.kill` would bypass its handlers. */
export function raiseSigterm(): void {
  if (!isWindows()) process.kill(process.pid, 'SIGTERM')
  else if (!process.emit('SIGTERM', 'SIGTERM')) process.exit(143)
}
