import { hostname } from 'node:os'
import type { HostPort, LogEvent } from '@trimaran/common'
import { Settings } from '@trimaran/metadata'
import type { AllowedHosts } from '@trimaran/security/origin-checks'
import type { HttpAccess } from './authorize.ts'
import { hasHttpTls } from '@trimaran/config/http-tls'
import { splitList } from '@trimaran/config/listeners'
import { badConfig } from '@trimaran/config/notices'
import { hasSecret, readSecrets } from '@trimaran/config/secrets'
import type { ServerConfig } from '@trimaran/config/server-config'

/** Whether remote requests need `http.token` for everything but health probes and the console. */
export const requiresHttpToken = ({ properties, links }: ServerConfig): boolean =>
  hasSecret(properties, 'http.token') || links.isAnythingSecured

/** Returns the host names and origins that an HTTP listener accepts. Throws BAD_CONFIG. */
export function readAllowedHosts(
  config: ServerConfig,
  ...httpAddresses: readonly (HostPort | null)[]
): AllowedHosts {
  const { properties, advertised, listeners, nodeAdvertised } = config
  const allowedHosts = splitList(properties.get('http.allowed.hosts')?.toLowerCase() ?? '')
  const invalid = allowedHosts.find(name => !/^[\w.-]+$/.test(name))
  if (invalid !== undefined) {
    throw badConfig(
      `http.allowed.hosts: '${invalid}' is not a host name; write names without scheme and port, or .example.com for a domain`,
    )
  }
  const addresses = [...advertised, ...listeners, nodeAdvertised, ...httpAddresses]
  return {
    serverHosts: [hostname(), ...addresses.map(each => each?.host ?? '')].map(name =>
      name.toLowerCase(),
    ),
    allowedHosts,
  }
}

/** Reads `http.token.file` and the key store. Throws BAD_CONFIG. */
export async function loadHttpAccess(
  config: ServerConfig,
  logEvent: LogEvent,
): Promise<HttpAccess> {
  const { properties } = config
  const [token = null, ...others] = await readSecrets(properties, 'http.token')
  if (others.length > 0) throw badConfig('http.token.file has several lines; keep only the token')
  return {
    ...readAllowedHosts(config, config.httpListener),
    isSecured: requiresHttpToken(config),
    token,
    trustsLoopback: new Settings(properties).boolean('http.trust.loopback'),
    https: hasHttpTls(properties)
      ? await (await import('./https.ts')).openHttps(config, logEvent)
      : null,
  }
}
