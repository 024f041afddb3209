import { ClusterError, securityProtocols, usesSasl, usesTls } from '@trimaran/common'
import { ConfigProviders, redactResolved } from '@trimaran/security/config-providers'
import { parseSystemProperties } from '@trimaran/security/jaas'
import { createSettingsLookup } from '@trimaran/security/settings'
import { ClientError } from '../errors.ts'
import { resolveClientProperties } from './provider-references.ts'
import { parseCredentials } from '../sasl/sasl-properties.ts'
import { isSecurityProperty } from './security-keys.ts'
import type { ClientSecurity } from './security.ts'
import { loadClientTls, type PropertyReader, type TokenSupplier } from './tls-properties.ts'

const badOption = (message: string): ClientError => new ClientError(message, { kind: 'badOption' })

/**
 * Implements `clientSecurityOf` for all protocols except PLAINTEXT. With `supplyToken`, the result
 * cannot be passed to a worker thread.
 */
export async function readSecurity(
  given: ReadonlyMap<string, string>,
  environment: Readonly<Record<string, string | undefined>>,
  supplyToken?: TokenSupplier,
): Promise<ClientSecurity> {
  const properties = resolveClientProperties(given, isSecurityProperty, {
    isStrict: true,
    environment: { ...process.env, ...environment },
  })
  const protocolName = properties.get('security.protocol')?.trim().toUpperCase()
  const protocol = securityProtocols.find(each => each === protocolName)
  if (protocol === undefined) {
    const problem = `"${protocolName}" is not one of ${securityProtocols.join(', ')}.`
    throw badOption(redactResolved(`security.protocol: ${problem}`, given, properties))
  }
  const reader: PropertyReader = {
    settings: createSettingsLookup(properties),
    systemProperties: parseSystemProperties(environment),
    providers: new ConfigProviders(given, { ...process.env, ...environment }),
    warnings: [],
    supplyToken,
  }
  try {
    return {
      ...(usesTls(protocol) && { tls: await loadClientTls(reader) }),
      ...(usesSasl(protocol) && { sasl: await parseCredentials(reader) }),
      ...(reader.warnings.length > 0 && { warnings: reader.warnings }),
    }
  } catch (error) {
    if (!(error instanceof ClusterError || error instanceof ClientError)) throw error
    throw badOption(redactResolved(error.message, given, properties))
  }
}
