import type { EventEmitter } from 'node:events'

/**
 * Removes the signal listeners that a command has added in the meantime. Test files share a
 * process, in which Node would warn about them on the standard error of a later command.
 */
export function watchStopListeners(): Disposable {
  const events: [EventEmitter, string][] = [
    [process, 'SIGINT'],
    [process, 'SIGTERM'],
    [process.stdout, 'error'],
  ]
  const before = new Set(events.flatMap(([emitter, event]) => emitter.listeners(event)))
  return {
    [Symbol.dispose]() {
      for (const [emitter, event] of events)
        for (const each of emitter.listeners(event))
          if (!before.has(each)) emitter.off(event, each as () => void)
    },
  }
}
