/** Assesses how the schema registry's port is protected, for `trimaran security check`. */
import type { ServerConfig } from '@trimaran/config/server-config'
import { Settings } from '@trimaran/metadata'
import { registryPolicy } from '../registry/policy.ts'
import { assessKafka } from './kafka.ts'
import { type Assessment, finding } from './protection.ts'
import type { NodeSocket } from './sockets.ts'

const authenticationHint =
  'require authentication on a Kafka listener; see schema.registry.auth.listener.name'
const hints: Readonly<Record<string, string>> = {
  'anonymous-access': authenticationHint,
  'anonymous-with-acls': authenticationHint,
  unencrypted: 'passwords and tokens are readable; use https:// in schema.registry.listener',
}

/** The registry is as exposed as a Kafka listener with the same TLS and SASL settings. */
export function assessRegistry(config: ServerConfig, socket: NodeSocket): Assessment {
  const { listener, authListenerName, mechanisms, tlsProperties } = registryPolicy(config)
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
    !new Settings(config.properties).boolean('schema.registry.allow.plaintext')
  if (!weakensListener) return { ...assessment, findings }
  const message = `the registry takes the passwords and tokens of listener ${authListenerName} without TLS`
  const hint = 'use https:// in schema.registry.listener'
  const others = findings.filter(({ id }) => id !== 'unencrypted')
  return {
    ...assessment,
    findings: [finding('error', 'registry-plaintext-passwords', message, { hint }), ...others],
  }
}
