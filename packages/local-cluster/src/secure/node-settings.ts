import { type SecurityProtocol, usesTls } from '@trimaran/common'
import type { NameAttribute } from '@trimaran/security/throw-away-certificates'
import { administrator } from './users.ts'

/** All nodes of a throw-away cluster share one certificate. That of a user has only a common name, so it is no node's. */
export const nodeSubject: readonly NameAttribute[] = [
  ['CN', 'node'],
  ['O', 'Trimaran'],
]
export const loopbackHosts: readonly string[] = ['localhost', '127.0.0.1', '::1']

/** Returns the keys that every secured cluster has. Its listener for clients has the name of its protocol. */
export const securedSettings = (protocol: SecurityProtocol): Record<string, string> => ({
  'listener.security.protocol.map': `${protocol}:${protocol},CONTROLLER:PLAINTEXT`,
  'inter.broker.listener.name': protocol,
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'super.users': `User:${administrator}`,
  ...(usesTls(protocol) && { 'ssl.keystore.type': 'PEM', 'ssl.truststore.type': 'PEM' }),
})

export const usualLogin = { protocol: 'SASL_SSL', mechanism: 'SCRAM-SHA-512' } as const

/** What the nodes read in a directory of secrets. `users` has the keys of the passwords, and no password. */
export const secretFiles = {
  authority: 'ca.pem',
  node: 'node.pem',
  users: 'server.properties',
} as const
