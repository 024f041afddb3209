/**
 * Decides whether the proxy that Redpanda's options ask for is served. Many compose files have
 * those options without using the proxy, so they must not prevent startup.
 */
import { usesTls } from '@trimaran/common'
import type { ServerConfig } from '@trimaran/config/server-config'
import { reasonNotToBind } from './default-registry.ts'

/** `config` has no proxy yet. Returns null if it can have one at `urls`. */
export async function reasonToDisableProxy(
  config: ServerConfig,
  urls: string,
): Promise<string | null> {
  const { listeners, securityProtocols } = config
  if (listeners.some(({ name }) => usesTls(securityProtocols.get(name) ?? 'PLAINTEXT')))
    return 'a Kafka listener uses TLS, and --pandaproxy-addr cannot ask for https://'
  for (const url of urls.split(',')) {
    const address = URL.parse(url)
    if (address === null) return `${url} is not a valid address`
    const host = address.hostname.replaceAll(/[[\]]/g, '')
    const reason = await reasonNotToBind(config, host, Number(address.port || 80))
    if (reason !== null) return reason
  }
  return null
}
