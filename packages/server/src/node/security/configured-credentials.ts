import { ClusterError, type LogEvent } from '@trimaran/common'
import type { ConfiguredCredentials } from '@trimaran/protocol/sasl/configured-credentials'
import { parseCredentialParts } from '@trimaran/config/initial-users'
import { sequentialPasswordSalter } from '@trimaran/listener/salt-password'
import { parseJaasConfig } from '@trimaran/security/jaas'

const initialKey = 'initial.scram.credentials'

export function configuredCredentials(
  properties: ReadonlyMap<string, string>,
  logEvent: LogEvent,
): ConfiguredCredentials {
  // Startup has validated this key.
  const initial = () => parseCredentialParts(initialKey, properties.get(initialKey) ?? '')
  const loginOptions = ([key, text]: [string, string]) => {
    try {
      return key.endsWith('sasl.jaas.config') ? parseJaasConfig(key, text).options : []
    } catch (err) {
      // Startup does not parse the value of an unused listener.
      if (!(err instanceof ClusterError)) throw err
      logEvent('warn', 'the restore ignores an invalid JAAS config', { err })
      return []
    }
  }
  return {
    initialSalts: () =>
      initial()
        .flatMap(parts => parts.get('salt') ?? [])
        .map(salt => Buffer.from(salt, 'base64').toString('base64')),
    passwordsOf: user =>
      [
        ...initial().filter(parts => parts.get('name') === user),
        ...[...properties].flatMap(loginOptions).filter(each => each.get('username') === user),
      ].flatMap(each => each.get('password') ?? []),
    saltPassword: sequentialPasswordSalter(),
  }
}
