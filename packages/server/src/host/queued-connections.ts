import type { LogEvent } from '@trimaran/common'
import type { AcceptQueued } from '@trimaran/listener/accept-queue'
import { supportsSystemCalls } from './zero-copy-fetch.ts'

/**
 * Returns undefined if the platform lacks the system call. The first call loads the native binding,
 * and no connection is accepted this way until it has loaded.
 */
export function createAcceptQueued(logEvent: LogEvent): AcceptQueued | undefined {
  if (!supportsSystemCalls()) return undefined
  let accept: AcceptQueued | undefined
  let loading: Promise<void> | undefined
  const load = async (): Promise<void> => {
    try {
      accept = (await import('@trimaran/zero-copy')).loadAccept()
    } catch (err) {
      const hint = 'install optional dependencies'
      logEvent('warn', 'new connections are queued, and are accepted slowly', { err, hint })
    }
  }
  return server => {
    loading ??= load()
    return accept?.(server) ?? null
  }
}
