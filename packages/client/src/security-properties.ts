import { ClusterError, securityProtocols, usesSasl, usesTls } from '@trimaran/common'
import { systemPropertiesOf } from '@trimaran/security/jaas'
import { settingsOf } from '@trimaran/security/settings'
import { ClientError } from './errors.ts'
import { loginOf } from './sasl/login-properties.ts'
import type { ClientSecurity } from './security.ts'
import { tlsOf, wrongProperty, type PropertyReader } from './tls-properties.ts'

/** Does the work of `clientSecurityOf` for every protocol but PLAINTEXT. */
export async function readSecurity(
  protocolName: string,
  properties: ReadonlyMap<string, string>,
  environment: Readonly<Record<string, string | undefined>>,
): Promise<ClientSecurity> {
  const protocol = securityProtocols.find(each => each === protocolName)
  if (protocol === undefined) {
    const known = securityProtocols.join(', ')
    throw wrongProperty('security.protocol', `"${protocolName}" is none of ${known}.`)
  }
  const reader: PropertyReader = {
    settings: settingsOf(properties),
    systemProperties: systemPropertiesOf(environment),
    warnings: [],
  }
  try {
    return {
      ...(usesTls(protocol) && { tls: await tlsOf(reader) }),
      ...(usesSasl(protocol) && { sasl: await loginOf(reader) }),
      ...(reader.warnings.length > 0 && { warnings: reader.warnings }),
    }
  } catch (error) {
    if (!(error instanceof ClusterError)) throw error
    throw new ClientError(error.message, { kind: 'badOption' })
  }
}
