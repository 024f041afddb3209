import { parseJaasConfig } from '@trimaran/security/jaas'
import { findLinkJaasConfig, type NodeListener } from '@trimaran/config/link-security-config'

export interface UserCredential {
  readonly user: string
  readonly password: string
}

export interface JaasCredentials {
  /** The credentials with which a Kafka broker would authenticate on this listener. */
  readonly nodeCredential: UserCredential | null
  /** The `user_…` entries of the JAAS config. */
  readonly users: readonly UserCredential[]
}

/** Throws BAD_CONFIG. */
export function parseJaasCredentials(
  properties: ReadonlyMap<string, string>,
  listener: NodeListener,
): JaasCredentials {
  const jaas = findLinkJaasConfig(properties, listener)
  const options =
    jaas === undefined ? new Map<string, string>() : parseJaasConfig(jaas.key, jaas.value).options
  const user = options.get('username') ?? options.get('clientId') ?? ''
  const password = options.get('password') ?? options.get('clientSecret') ?? ''
  const users = [...options]
    .filter(([key, value]) => /^user_./.test(key) && value !== '')
    .map(([key, value]) => ({ user: key.slice('user_'.length), password: value }))
  return { nodeCredential: user === '' || password === '' ? null : { user, password }, users }
}
