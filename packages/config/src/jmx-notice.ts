import { type HostPort, isEveryInterface } from '@trimaran/common'
import type { Environment } from './environment.ts'
import type { ConfigNotice } from './notices.ts'

const variables = ['JMX_PORT', 'KAFKA_JMX_PORT', 'KAFKA_JMX_OPTS', 'KAFKA_JMX_HOSTNAME'] as const

/** Tells users who have configured JMX where the same beans are served, or how to have them served. */
export function jmxNotices(
  environment: Environment,
  httpListener: HostPort | null,
): readonly ConfigNotice[] {
  const given = variables.filter(name => (environment[name] ?? '').trim() !== '')
  if (given.length === 0) return []
  const { host, port } = httpListener ?? { host: '', port: 0 }
  const url = `http://${isEveryInterface(host) ? 'localhost' : host}:${port}`
  return [
    {
      level: 'info',
      phrase: 'no JMX is served, which only Java speaks: the same beans are served over HTTP',
      fields: {
        ignored: given,
        ...(httpListener === null
          ? { hint: 'set http.listener=0.0.0.0:8080 to have them at /metrics and /jolokia' }
          : { prometheus: `${url}/metrics`, jolokia: `${url}/jolokia` }),
      },
    },
  ]
}
