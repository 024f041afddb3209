import { type LogEvent, usesTls } from '@trimaran/common'
import type { ServerConfig } from '../config/server-config.ts'
import type { TlsListeners } from './tls-listeners.ts'

/** Returns null, and loads nothing of TLS, if no listener has it. Throws BAD_CONFIG. */
export async function openTlsListeners(
  { listeners, nodePortListenerName, securityProtocols, properties }: ServerConfig,
  logEvent: LogEvent,
): Promise<TlsListeners | null> {
  const isServed = (name: string): boolean =>
    name === nodePortListenerName || listeners.some(listener => listener.name === name)
  const protocols = new Map(
    [...securityProtocols].filter(([name, protocol]) => isServed(name) && usesTls(protocol)),
  )
  if (protocols.size === 0) return null
  const { TlsListeners } = await import('./tls-listeners.ts')
  return TlsListeners.open({ protocols, properties, logEvent })
}
