/**
 * Determines which sockets a configuration opens and how each is protected. The node binds its
 * sockets from the result and logs it at startup, and `trimaran security check` prints it.
 */
import { isWildcardHost, type LogEvent } from '@trimaran/common'
import { proxyService } from '@trimaran/config/http-services'
import { isLoopbackHost } from '@trimaran/config/listeners'
import type { ServerConfig } from '@trimaran/config/server-config'
import { assessConsole, assessExporter, assessHttp } from './http.ts'
import { assessInterNode, secureLinksHint } from './inter-node.ts'
import type { LinkSecurity } from '@trimaran/transport/link-security/open-authenticator'
import { assessKafka } from './kafka.ts'
import { type Assessment, type SecurityFinding, finding, type Protection } from './protection.ts'
import { assessHttpService, registryPolicy, servicePolicy } from '../http-service.lazy.ts'
import { type NodeSocket, type Service, collectSockets } from './sockets.ts'

export interface ExposedSocket extends Omit<NodeSocket, 'services'> {
  /** `host:port`, where the host `*` is every IPv4 and IPv6 interface. */
  readonly addresses: readonly string[]
  readonly isLoopback: boolean
  readonly services: readonly (Protection & { readonly service: Service })[]
}

export interface Exposure {
  /** Whether the configuration enables any security. */
  readonly isSecured: boolean
  readonly sockets: readonly ExposedSocket[]
  readonly findings: readonly SecurityFinding[]
}

/** Does no I/O. The result contains no secrets. */
export function assessExposure(config: ServerConfig, links: LinkSecurity): Exposure {
  const findings: SecurityFinding[] = []
  const sockets = collectSockets(config).map(socket => {
    const hosts = [socket.host, socket.extraHost ?? []].flat()
    const addresses = hosts.map(host => addressText({ ...socket, host }))
    const isLoopback = hosts.every(isLoopbackHost)
    const socketFields = { listener: socket.name, address: addresses.join(', ') }
    const services = socket.services.map(service => {
      const { findings: socketFindings, ...protection } = assess(service, socket, config, links)
      const adjust = (each: SecurityFinding) =>
        isLoopback ? adjustForLoopback(each, config) : each
      for (const each of socketFindings.flatMap(adjust))
        findings.push({ ...each, details: { ...socketFields, ...each.details } })
      return { service, ...protection }
    })
    return { ...socket, addresses, isLoopback, services }
  })
  const { isEnabled: areLinksSecured, principals, isAnythingSecured } = config.links
  if (!areLinksSecured && principals !== null) {
    const message = 'node.link.principals has no effect, because inter-node links are not secured'
    findings.push(finding('warning', 'configuration', message, { hint: secureLinksHint }))
  }
  return { isSecured: isAnythingSecured || principals !== null, sockets, findings }
}

function assess(
  service: Service,
  socket: NodeSocket,
  config: ServerConfig,
  links: LinkSecurity,
): Assessment {
  switch (service) {
    case 'kafka':
      return assessKafka(config, socket)
    case 'inter-node':
      return assessInterNode(config.links, links)
    case 'http':
      return assessHttp(config)
    case 'metrics':
      return assessExporter(config, socket)
    case 'console':
      return assessConsole(config)
    case 'registry':
      return assessHttpService(config, socket, registryPolicy(config))
    case 'proxy':
      return assessHttpService(config, socket, servicePolicy(config, proxyService))
  }
}

/**
 * Adjusts a finding for a socket that is bound to loopback only. Missing encryption is not
 * reported, because the traffic crosses no network. Errors become warnings, because local users and
 * sidecar proxies can still connect. Credentials that are not verified properly stay an error on
 * any address, and so do open links to controllers on other machines.
 */
function adjustForLoopback(original: SecurityFinding, { links }: ServerConfig): SecurityFinding[] {
  if (original.id === 'inter-node-open' && !links.isLoopbackOnly) return [original]
  if (original.id === 'unencrypted') return []
  if (/^(?:registry|proxy)-plaintext-passwords$/.test(original.id)) return []
  if (/^unverified-|^public-client-certificates$/.test(original.id)) return [original]
  return [original.severity === 'error' ? { ...original, severity: 'warning' } : original]
}

function addressText({ host, port, isIpv4Only }: NodeSocket): string {
  if (isWildcardHost(host) && isIpv4Only !== true) return `*:${port}`
  return host.includes(':') ? `[${host}]:${port}` : `${host}:${port}`
}

export function logExposure({ isSecured, sockets, findings }: Exposure, logEvent: LogEvent): void {
  for (const { name, addresses, services, note } of sockets) {
    const socketFields = { listener: name, address: addresses.join(', '), ...(note && { note }) }
    for (const service of services)
      logEvent('info', 'listener exposure', { ...socketFields, ...service })
  }
  // A node without security settings is open intentionally, and its `listener exposure` log lines
  // already report that.
  if (!isSecured) return
  for (const { severity, message, details } of findings)
    logEvent(severity === 'info' ? 'info' : 'warn', message, details)
}
