/** Assesses how the port of the registry or the REST proxy is protected. */
import type { HttpService } from '@trimaran/config/http-services'
import type { ServerConfig } from '@trimaran/config/server-config'
import { Settings } from '@trimaran/metadata'
import type { ServicePolicy } from '../http-service/policy.ts'
import { assessKafka } from './kafka.ts'
import { type Assessment, finding } from './protection.ts'
import type { NodeSocket } from './sockets.ts'

function hintsOf({ keyPrefix, authListenerKey }: HttpService): Readonly<Record<string, string>> {
  const authenticationHint = `require authentication on a Kafka listener; see ${authListenerKey}`
  return {
    'anonymous-access': authenticationHint,
    'anonymous-with-acls': authenticationHint,
    unencrypted: `passwords and tokens are readable; use https:// in ${keyPrefix}.listener`,
  }
}

/** The service is as exposed as a Kafka listener with the same TLS and SASL settings. */
export function assessHttpService(
  config: ServerConfig,
  socket: NodeSocket,
  { service, listener, authListenerName, mechanisms, tlsProperties }: ServicePolicy,
): Assessment {
  const { name, keyPrefix } = service
  const hints = hintsOf(service)
  const transport = listener.hasTls ? 'SSL' : 'PLAINTEXT'
  const protocol = mechanisms === null ? transport : (`SASL_${transport}` as const)
  const sasl = config.sasl.get(authListenerName)
  const equivalent: ServerConfig = {
    ...config,
    properties: tlsProperties,
    securityProtocols: new Map([[socket.name, protocol]]),
    sasl: new Map(sasl && [[socket.name, sasl]]),
  }
  const assessment = assessKafka(equivalent, socket)
  const findings = assessment.findings.map(each => ({
    ...each,
    details: { ...each.details, hint: hints[each.id] ?? each.details['hint'] },
  }))
  const weakensListener =
    !listener.hasTls &&
    config.securityProtocols.get(authListenerName) === 'SASL_SSL' &&
    !new Settings(config.properties).boolean(service.allowPlaintextKey)
  if (!weakensListener) return { ...assessment, findings }
  const message = `the ${name} takes the passwords and tokens of listener ${authListenerName} without TLS`
  const hint = `use https:// in ${keyPrefix}.listener`
  const others = findings.filter(({ id }) => id !== 'unencrypted')
  return {
    ...assessment,
    findings: [finding('error', `${name}-plaintext-passwords`, message, { hint }), ...others],
  }
}
