/**
 * Parses `ssl.client.auth`. It is separate from tls-options.ts, so that reading this config does
 * not load node:tls.
 */
import { type SecurityProtocol, usesSasl } from '@trimaran/common'
import { configError, nonBlank, type Settings, createSettingsLookup } from './settings.ts'

const clientAuthModes = ['none', 'requested', 'required'] as const
export type ClientAuth = (typeof clientAuthModes)[number]

export function parseClientAuth(settings: Settings): ClientAuth {
  const setting = nonBlank(settings('ssl.client.auth'))
  if (setting === undefined) return 'none'
  const mode = clientAuthModes.find(candidate => candidate === setting.value.toLowerCase())
  if (mode !== undefined) return mode
  throw configError(setting, `'${setting.value}' is not one of ${clientAuthModes.join(', ')}`)
}

/**
 * As in Kafka, a SASL_SSL listener requests client certificates only if `ssl.client.auth` has its
 * listener prefix.
 */
export function listenerTlsSettings(
  properties: ReadonlyMap<string, string>,
  listenerName: string,
  protocol: SecurityProtocol,
): Settings {
  const all = createSettingsLookup(properties, listenerName)
  if (!usesSasl(protocol)) return all
  return key => (all(key)?.key === 'ssl.client.auth' ? undefined : all(key))
}
