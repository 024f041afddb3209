import { type SecurityProtocol, usesTls } from '@trimaran/common'
import type { NameAttribute } from '@trimaran/security/test-certificates'
import { adminUserName } from './users.ts'

/**
 * All nodes of a development cluster share one certificate. User certificates have only a common
 * name, so they cannot match this subject.
 */
export const nodeSubject: readonly NameAttribute[] = [
  ['CN', 'node'],
  ['O', 'Trimaran'],
]
export const loopbackHosts: readonly string[] = ['localhost', '127.0.0.1', '::1']

/**
 * Returns the configs common to all secured clusters. The client listener is named after its
 * protocol.
 */
export const securedSettings = (protocol: SecurityProtocol): Record<string, string> => ({
  'listener.security.protocol.map': `${protocol}:${protocol},CONTROLLER:PLAINTEXT`,
  'inter.broker.listener.name': protocol,
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'super.users': `User:${adminUserName}`,
  ...(usesTls(protocol) && { 'ssl.keystore.type': 'PEM', 'ssl.truststore.type': 'PEM' }),
})

export const defaultAuthentication = { protocol: 'SASL_SSL', mechanism: 'SCRAM-SHA-512' } as const

/**
 * The files that nodes read from a secrets directory. `users` holds derived SCRAM keys, not
 * passwords.
 */
export const secretFiles = {
  authority: 'ca.pem',
  node: 'node.pem',
  users: 'server.properties',
} as const
