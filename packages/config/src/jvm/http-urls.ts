import { isWildcardHost } from '@trimaran/common'
import { hasHttpTls } from '../security/http-tls.ts'
import type { ServerConfig } from '../server-config.ts'

/** Returns log fields that say where a node serves its metrics, or how to enable that. */
export function metricsUrlFields({
  httpListener,
  properties,
}: ServerConfig): Readonly<Record<string, string>> {
  if (httpListener === null)
    return { hint: 'set http.listener=0.0.0.0:8080 to serve metrics at /metrics and /jolokia' }
  const { host, port } = httpListener
  const name = isWildcardHost(host) ? 'localhost' : host.includes(':') ? `[${host}]` : host
  const url = `${hasHttpTls(properties) ? 'https' : 'http'}://${name}:${port === 0 ? 'PORT' : port}`
  return { prometheus: `${url}/metrics`, jolokia: `${url}/jolokia` }
}
