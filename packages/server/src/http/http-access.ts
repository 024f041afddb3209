import { randomBytes } from 'node:crypto'
import { rmSync } from 'node:fs'
import { hostname } from 'node:os'
import type { HostPort, LogEvent } from '@trimaran/common'
import { renamePathSync } from '@trimaran/runtime/platform/busy-files'
import { writePrivateFile } from '@trimaran/runtime/platform/private-files'
import type { AllowedHosts } from '@trimaran/security/origin-checks'
import type { HttpAccess } from './authorize.ts'
import { requiresHttpToken, trustsLoopback } from '@trimaran/config/console-config'
import { hasHttpTls } from '@trimaran/config/http-tls'
import { splitList } from '@trimaran/config/listeners'
import { badConfig } from '@trimaran/config/notices'
import { readSecrets } from '@trimaran/config/secrets'
import type { ServerConfig } from '@trimaran/config/server-config'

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
    trustsLoopback: trustsLoopback(config),
    localToken: randomBytes(32).toString('base64url'),
    https: hasHttpTls(properties)
      ? await (await import('./https.ts')).openHttps(config, logEvent)
      : null,
  }
}

/**
 * Lets the node's own user make local requests, by writing the local token to a private file. The
 * file holds a complete header, so that `curl -H @FILE` keeps the token out of the process list.
 */
export function writeLocalToken(path: string, access: HttpAccess, logEvent: LogEvent): void {
  if (access.trustsLoopback) return
  try {
    // Tools read the file at any time, so it is replaced in one step.
    const temporary = `${path}.${process.pid}`
    rmSync(temporary, { force: true })
    writePrivateFile(temporary, `Authorization: Bearer ${access.localToken}\n`, 'wx')
    renamePathSync(temporary, path)
  } catch (error) {
    const fields = { path, reason: (error as Error).message }
    logEvent('info', 'local tools need http.token, because no local token can be written', fields)
  }
}
