import { type Clock, type LogEvent, type NodeId, usesTls } from '@trimaran/common'
import { configKey, type Image, noConfigs } from '@trimaran/metadata'
import type { ServerConfig } from '@trimaran/config/server-config'
import type { TlsListeners } from './tls-listeners.ts'

/** Returns null, without loading the TLS modules, if no listener uses TLS. Throws BAD_CONFIG. */
export async function openTlsListeners(
  {
    listeners,
    interNodePortListenerName,
    securityProtocols,
    properties,
    jvmTrustStore,
  }: ServerConfig,
  logEvent: LogEvent,
  clock?: Clock,
): Promise<TlsListeners | null> {
  const isServed = (name: string): boolean =>
    name === interNodePortListenerName || listeners.some(listener => listener.name === name)
  const protocols = new Map(
    [...securityProtocols].filter(([name, protocol]) => isServed(name) && usesTls(protocol)),
  )
  if (protocols.size === 0) return null
  const { TlsListeners } = await import('./tls-listeners.ts')
  return TlsListeners.open({ protocols, properties, jvmTrustStore, logEvent, clock })
}

/** Passes this node's dynamic config to its listeners or links on every change. Never resolves. */
export async function watchDynamicTlsConfig(
  tls: Pick<TlsListeners, 'applyDynamicConfig'>,
  node: { readonly image: Image; whenImage(isMet: (image: Image) => boolean): Promise<unknown> },
  nodeId: NodeId,
): Promise<never> {
  const key = configKey('broker', String(nodeId))
  for (;;) {
    const dynamic = node.image.configs.get(key)
    tls.applyDynamicConfig(dynamic ?? noConfigs)
    await node.whenImage(image => image.configs.get(key) !== dynamic)
  }
}
