/** Assesses how the HTTP port and the web console are protected, for `trimaran security check`. */
import { type HostPort, must } from '@trimaran/common'
import { parseClientAuth, listenerTlsSettings } from '@trimaran/security/client-auth'
import {
  parseConsoleConfig,
  requiresHttpToken,
  trustsLoopback,
} from '@trimaran/config/console-config'
import { hasHttpTls, httpListenerName } from '@trimaran/config/http-tls'
import { hasSecret } from '@trimaran/config/secrets'
import type { ServerConfig } from '@trimaran/config/server-config'
import { assessTrustStore } from './kafka.ts'
import { type Assessment, finding } from './protection.ts'

const clientAuthOf = ({ properties }: ServerConfig): ReturnType<typeof parseClientAuth> =>
  hasHttpTls(properties)
    ? parseClientAuth(listenerTlsSettings(properties, httpListenerName, 'SASL_SSL'))
    : 'none'

const requiresCertificate = (config: ServerConfig): boolean => clientAuthOf(config) === 'required'

const enabled = (methods: Readonly<Record<string, boolean>>): string[] =>
  Object.keys(methods).filter(name => methods[name])

/** Assesses /metrics, /status and /jolokia. Health probes never need TLS or credentials. */
export function assessHttp(config: ServerConfig): Assessment {
  const { properties } = config
  const [hasTls, token] = [hasHttpTls(properties), hasSecret(properties, 'http.token')]
  const mTLS = requiresCertificate(config)
  const isRequired = requiresHttpToken(config) || mTLS
  // The method `local` means that requests from localhost need no credentials.
  const local = isRequired && trustsLoopback(config)
  const isClosed = requiresHttpToken(config) && !token && !local
  const findings = assessTrustStore(config, httpListenerName, clientAuthOf(config))
  if (!isRequired) findings.push(openMetrics)
  if (token && !hasTls) findings.push(unencryptedToken)
  if (config.testFaults) findings.push(faultInjection)
  return {
    encryption: hasTls ? 'tls' : 'none',
    authentication: isClosed ? 'closed' : isRequired ? 'required' : 'none',
    methods: enabled({ mTLS, token, local }),
    authorization: config.testFaults ? 'none' : 'read-only',
    findings,
  }
}

/** The port of a JMX exporter agent has the protection of the HTTP port, but only /metrics. */
export function assessExporter(config: ServerConfig, { port }: HostPort): Assessment {
  const isProtected = config.exporterListeners?.some(each => each.port === port && each.isProtected)
  const properties = new Map(config.properties)
  if (isProtected === true) properties.set('http.trust.loopback', 'false')
  return assessHttp({ ...config, properties, testFaults: false })
}

export function assessConsole(config: ServerConfig): Assessment {
  const consoleConfig = must(parseConsoleConfig(config), 'the console configuration is missing')
  const mTLS = requiresCertificate(config)
  const isOpen = consoleConfig.anonymousAccess === 'anybody' && !mTLS
  const local = consoleConfig.anonymousAccess === 'this machine'
  const authMethods = [
    ...consoleConfig.mechanisms,
    ...enabled({
      key: consoleConfig.hasAccessKey,
      password: consoleConfig.account !== null,
      local,
    }),
  ]
  const withoutAcls = consoleConfig.isReadOnly ? 'read-only' : 'none'
  return {
    encryption: hasHttpTls(config.properties) ? 'tls' : 'none',
    authentication: isOpen ? 'optional' : authMethods.length === 0 ? 'closed' : 'required',
    methods: [...enabled({ mTLS }), ...authMethods],
    authorization: config.links.authorizer === null ? withoutAcls : 'acls',
    findings: isOpen && consoleConfig.hasAnonymousWrite ? [anonymousConsole] : [],
  }
}

const openMetrics = finding(
  'warning',
  'http-open',
  'metrics and status, with topic and group names, are served without authentication',
  { hint: 'set http.token' },
)
const unencryptedToken = finding('warning', 'unencrypted', 'http.token is sent without TLS', {
  hint: 'set http.ssl.enable=true, or terminate TLS in a proxy',
})
const faultInjection = finding(
  'warning',
  'fault-injection',
  'local processes can inject faults that lose data',
  { hint: 'remove test.faults' },
)
const anonymousConsole = finding(
  'error',
  'console-anonymous-write',
  'console skips authentication for any client that sends a localhost Host header',
  { hint: 'remove console.anonymous.write, or publish the port on loopback only' },
)
