/** Assesses how a Kafka listener is protected, for `trimaran security check`. */
import { anonymousPrincipal, usesSasl, usesTls } from '@trimaran/common'
import { parseClientAuth, listenerTlsSettings } from '@trimaran/security/client-auth'
import { hasTrustStore } from '@trimaran/security/jvm-trust-store'
import { createSettingsLookup } from '@trimaran/security/settings'
import type { ServerConfig } from '@trimaran/config/server-config'
import { findTokenRisks } from '@trimaran/config/token-risks'
import { parseAuthorizerSettings } from '@trimaran/metadata'
import { type Assessment, type SecurityFinding, finding, type Protection } from './protection.ts'
import type { NodeSocket } from './sockets.ts'
import { noBrokers, rejectsRemoteAnonymous } from './strangers.ts'

/** Assesses the Kafka protocol on a broker listener or on the controller listener. */
export function assessKafka(config: ServerConfig, socket: NodeSocket): Assessment {
  const protocol = config.securityProtocols.get(socket.name) ?? 'PLAINTEXT'
  const clientAuth = usesTls(protocol)
    ? parseClientAuth(listenerTlsSettings(config.properties, socket.name, protocol))
    : 'none'
  const mechanisms = config.sasl.get(socket.name)?.mechanisms ?? []
  const tokenRisks = findTokenRisks(config.sasl.get(socket.name))
  const isUnsigned = tokenRisks.some(({ id }) => id === 'unsigned-tokens')
  const allowsAnonymous = clientAuth !== 'required' && (!usesSasl(protocol) || isUnsigned)
  const isLocalOnly =
    allowsAnonymous &&
    !isUnsigned &&
    socket.role === 'inter-node' &&
    rejectsRemoteAnonymous(config, noBrokers, socket.name)
  const findings: SecurityFinding[] = []
  let authentication: Protection['authentication'] = 'required'
  if (usesSasl(protocol) && mechanisms.length === 0) authentication = 'closed'
  else if (isLocalOnly) findings.push(localAccess)
  else if (allowsAnonymous) {
    authentication = clientAuth === 'none' && !isUnsigned ? 'none' : 'optional'
    if (!isUnsigned) findings.push(anonymousAccess(config, socket))
  }
  findings.push(...assessTrustStore(config, socket.name, clientAuth))
  for (const { id, problem, ...details } of tokenRisks)
    findings.push(finding('error', id, `listener ${problem}`, details))
  if (!usesTls(protocol) && !isLocalOnly && authentication === 'required')
    findings.push(unencrypted)
  return {
    encryption: usesTls(protocol) ? 'tls' : 'none',
    authentication,
    methods: [
      ...(clientAuth === 'none' ? [] : ['mTLS']),
      ...mechanisms.map(({ name }) => name),
      ...(isLocalOnly ? ['local'] : []),
    ],
    authorization: config.links.authorizer === null ? 'none' : 'acls',
    findings,
  }
}

function anonymousAccess({ properties }: ServerConfig, { role }: NodeSocket): SecurityFinding {
  const authorizer = parseAuthorizerSettings(properties)
  const isController = role === 'inter-node'
  const subject = `${isController ? 'controller listener' : 'listener'} accepts unauthenticated clients`
  const remedy = 'use SASL_SSL, or SSL with ssl.client.auth=required'
  const hint = isController ? `${remedy}; node.link.secret does not cover Kafka requests` : remedy
  if (authorizer === null || authorizer.superUsers.has(anonymousPrincipal))
    return finding('error', 'anonymous-access', `${subject} with full access`, { hint })
  if (authorizer.allowsIfNoAclFound) {
    const message = `${subject} with full access to resources without ACLs`
    return finding('error', 'anonymous-access', message, { hint })
  }
  const message = `${subject}, limited by the ACLs for ${anonymousPrincipal} and User:*`
  return finding('warning', 'anonymous-with-acls', message, { hint })
}

/** Reports a listener that verifies client certificates without a trust store of its own. */
export function assessTrustStore(
  { properties, jvmTrustStore }: ServerConfig,
  listenerName: string,
  clientAuth: ReturnType<typeof parseClientAuth>,
): SecurityFinding[] {
  const settings = createSettingsLookup(properties, listenerName)
  if (clientAuth === 'none' || hasTrustStore(settings)) return []
  return [jvmTrustStore === undefined ? trustsPublicCas : trustsJvmStore]
}

const localAccess = finding(
  'warning',
  'anonymous-local',
  'controller listener accepts unauthenticated clients on this machine, including any local proxy',
  { hint: 'use SASL_SSL, or SSL with ssl.client.auth=required' },
)
const trustsPublicCas = finding(
  'error',
  'public-client-certificates',
  'listener accepts client certificates from any public CA',
  { hint: 'set ssl.truststore.location' },
)
const trustsJvmStore = finding(
  'warning',
  'jvm-client-certificates',
  'listener verifies clients with the JVM trust store, which often includes public CAs',
  { hint: 'set ssl.truststore.location' },
)
const unencrypted = finding('warning', 'unencrypted', 'client traffic is not encrypted', {
  hint: 'use SASL_SSL',
})
