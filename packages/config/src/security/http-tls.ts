import { Settings } from '@trimaran/metadata'

/**
 * The listener name in the HTTP port's TLS settings. The port reads `listener.name.http.ssl.*`, and
 * falls back to `ssl.*`.
 */
export const httpListenerName = 'HTTP'

export const hasHttpTls = (properties: ReadonlyMap<string, string>): boolean =>
  new Settings(properties).boolean('http.ssl.enable')
