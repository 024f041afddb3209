import { type HostPort, isWildcardHost } from '@trimaran/common'
import type { Environment } from './environment.ts'
import type { ConfigNotice } from './notices.ts'

const variables = ['JMX_PORT', 'KAFKA_JMX_PORT', 'KAFKA_JMX_OPTS', 'KAFKA_JMX_HOSTNAME'] as const

/**
 * If JMX is configured, explains where the same MBeans are served over HTTP, or how to enable that.
 */
export function jmxNotices(
  environment: Environment,
  httpListener: HostPort | null,
): readonly ConfigNotice[] {
  const setVariables = variables.filter(name => (environment[name] ?? '').trim() !== '')
  if (setVariables.length === 0) return []
  const { host, port } = httpListener ?? { host: '', port: 0 }
  const url = `http://${isWildcardHost(host) ? 'localhost' : host}:${port}`
  return [
    {
      level: 'info',
      message: 'JMX is not supported; the same MBeans are available over HTTP',
      fields: {
        ignored: setVariables,
        ...(httpListener === null
          ? { hint: 'set http.listener=0.0.0.0:8080 to serve them at /metrics and /jolokia' }
          : { prometheus: `${url}/metrics`, jolokia: `${url}/jolokia` }),
      },
    },
  ]
}
