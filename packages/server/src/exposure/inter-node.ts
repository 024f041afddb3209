/**
 * Assesses how the links (connections) between nodes are protected, for `trimaran security check`.
 */
import { usesSasl } from '@trimaran/common'
import type { LinkSecurityConfig } from '@trimaran/config/link-security-config'
import type { LinkAuthMethod } from '@trimaran/transport/link-security/auth-methods'
import { type Assessment, type SecurityFinding, finding } from './protection.ts'
import type { LinkSecurity } from '@trimaran/transport/link-security/open-authenticator'

export const secureLinksHint =
  'give all nodes the same node.link.secret; a running cluster also needs node.link.security=accept until every node has it (docs/security/inter-node-authentication.md)'

export function assessInterNode(
  securityConfig: LinkSecurityConfig,
  security: LinkSecurity,
): Assessment {
  const unprotected = { encryption: 'none', methods: [], authorization: 'none' } as const
  switch (security.kind) {
    case 'open': {
      const hint = securityConfig.mode === 'none' ? 'node.link.security is none' : secureLinksHint
      const message =
        'links between nodes are not secured: anyone who can reach the inter-node port can vote, and read and modify all data'
      const findings = [finding('error', 'inter-node-open', message, { hint })]
      return { ...unprotected, authentication: 'none', findings }
    }
    case 'closed': {
      const message = 'no other node can join this one'
      // A sole voter may have brokers that its file does not show, and those lose their links.
      const severity = securityConfig.peers === 'none' ? 'info' : 'warning'
      const findings = [
        finding(severity, 'inter-node-closed', message, { reason: security.reason }),
      ]
      return { ...unprotected, authentication: 'closed', findings }
    }
    case 'secured':
      return assessMethods(securityConfig, security.methods)
  }
}

/** The peer chooses the method, so the weakest one determines the protection. */
function assessMethods(
  securityConfig: LinkSecurityConfig,
  methods: readonly LinkAuthMethod[],
): Assessment {
  const isOptional = securityConfig.mode === 'accept'
  const withoutTls = methods.filter(({ tls }) => tls === null).map(({ name }) => name)
  const methodsOpenToClients = methods.filter(
    ({ clientsAcceptedAsNodes }) => clientsAcceptedAsNodes !== null,
  )
  const findings: SecurityFinding[] = []
  if (isOptional) {
    const hint = 'set node.link.security=require once every node has credentials'
    findings.push(
      finding('error', 'inter-node-optional', 'links between nodes may be in plaintext', { hint }),
    )
  }
  if (withoutTls.length > 0) {
    const message = 'inter-node traffic without TLS is neither encrypted nor integrity-protected'
    const hint = 'use SSL or SASL_SSL on the controller listener'
    findings.push(finding('warning', 'unencrypted', message, { methods: withoutTls, hint }))
  }
  if (methodsOpenToClients.length > 0)
    findings.push(clientsAsNodes(securityConfig, methodsOpenToClients))
  findings.push(...sharedCredentials(securityConfig, methods))
  const tlsMode = isOptional || withoutTls.length > 0 ? 'optional' : 'tls'
  return {
    encryption: withoutTls.length === methods.length ? 'none' : tlsMode,
    authentication: isOptional ? 'optional' : 'required',
    methods: methods.map(({ name }) => name),
    authorization: isOptional || methodsOpenToClients.length > 0 ? 'none' : 'node-identity',
    findings,
  }
}

/** Reports authentication methods under which a client could be accepted as a node. */
function clientsAsNodes(
  securityConfig: LinkSecurityConfig,
  methodsOpenToClients: readonly LinkAuthMethod[],
): SecurityFinding {
  const who = [
    ...new Set(methodsOpenToClients.map(({ clientsAcceptedAsNodes }) => clientsAcceptedAsNodes)),
  ].join(', and ')
  const report = (severity: SecurityFinding['severity'], reason: string): SecurityFinding =>
    finding(severity, 'clients-as-nodes', 'clients can authenticate as nodes', {
      who,
      reason,
      hint: 'list the node principals in node.link.principals',
    })
  if (
    methodsOpenToClients.some(
      ({ keys, tls }) => keys.length === 0 && tls?.material.options.ca === undefined,
    )
  )
    return report('error', 'without ssl.truststore.location, every public CA is trusted')
  if (securityConfig.authorizer !== null) return report('error', 'a node bypasses the ACLs')
  if (securityConfig.interBroker.hasUnusedSasl || securityConfig.controller.hasUnusedSasl)
    return report('error', 'because of an unsecuredLogin option, a node needs no token')
  if (methodsOpenToClients.some(({ scram }) => scram.length > 0))
    return report('warning', "unlike a client, a node can read other users' SCRAM credentials")
  return report('info', 'without an authorizer, these clients already have full access')
}

/**
 * Warns if credentials for the inter-broker listener also give access to the controller. Kafka
 * keeps the two listeners separate, whereas here one inter-node link carries the traffic of both.
 */
function sharedCredentials(
  securityConfig: LinkSecurityConfig,
  methods: readonly LinkAuthMethod[],
): SecurityFinding[] {
  const [interBroker, controller] = methods.filter(({ secrets }) => secrets.length === 0)
  if (interBroker === undefined || controller === undefined) return []
  const findings: SecurityFinding[] = []
  const warn = (message: string, hint: string): void =>
    void findings.push(finding('warning', 'inter-node-shared-credential', message, { hint }))
  const bothUseSasl =
    usesSasl(securityConfig.interBroker.protocol) && usesSasl(securityConfig.controller.protocol)
  if (bothUseSasl && interBroker.localKeys.length === 1)
    warn(
      'one password authenticates nodes for both the inter-broker and the controller listener',
      'set username and password in the JAAS configuration of each',
    )
  const [trusted, controllerTrusted] = [interBroker, controller].map(
    ({ tls }) => tls?.material.options.ca,
  )
  const needsCertificate = controller.certificates !== null || controller.requiresClientCertificate
  const trustsMore =
    controllerTrusted !== undefined &&
    (trusted?.some(pem => !controllerTrusted.includes(pem)) ?? true)
  if (needsCertificate && trustsMore)
    warn(
      'a certificate that only the inter-broker listener trusts is also accepted for controller traffic',
      'restrict the inter-broker listener to the controller CA, or use node.link.secret',
    )
  return findings
}
