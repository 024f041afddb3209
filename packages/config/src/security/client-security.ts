/** Finds out what the listeners' settings mean for the links between nodes. */
import {
  type Principal,
  type SecurityProtocol,
  userPrincipal,
  usesSasl,
  usesTls,
} from '@trimaran/common'
import { listenerTlsSettings, parseClientAuth } from '@trimaran/security/client-auth'
import { parseJaasConfig } from '@trimaran/security/jaas'
import { jaasKeyOf } from './sasl-sources.ts'
import type { SaslListenerConfig } from './sasl.ts'

export interface ClientSecurity {
  readonly properties: ReadonlyMap<string, string>
  /** The SASL listeners that this node serves. */
  readonly sasl: ReadonlyMap<string, SaslListenerConfig>
}

/** Whether a listener verifies any credential. Anyone can create an unsigned token. */
export function authenticatesClients(
  { properties, sasl }: ClientSecurity,
  name: string,
  protocol: SecurityProtocol,
): boolean {
  if (
    usesTls(protocol) &&
    parseClientAuth(listenerTlsSettings(properties, name, protocol)) !== 'none'
  )
    return true
  const [first, ...others] = sasl.get(name)?.mechanisms ?? []
  const isUnsigned = first?.name === 'OAUTHBEARER' && first.bearer.kind === 'unsigned'
  return usesSasl(protocol) && (!isUnsigned || others.length > 0)
}

export interface AdminPassword {
  readonly user: string
  readonly password: string
}

/**
 * Returns the PLAIN passwords of the users who have full access anyway, sorted by user: those in
 * `admins` or, if that is null, the broker's own `username`.
 *
 * Each user has a separate entry, so adding a user to the file does not change the others. SCRAM
 * users are left out, because their passwords change in the metadata log, and a copy in the file
 * would stay valid after it has been revoked there.
 */
export function findAdminPasswords(
  { properties, sasl }: ClientSecurity,
  admins: readonly Principal[] | null,
): readonly AdminPassword[] {
  const found = new Map<string, AdminPassword>()
  for (const [listener, { mechanisms }] of sasl) {
    const plain = mechanisms.find(each => each.name === 'PLAIN')
    if (plain === undefined) continue
    const key = jaasKeyOf(listener, 'PLAIN')
    const brokerUser = parseJaasConfig(key, properties.get(key) ?? '').options.get('username')
    for (const [user, password] of plain.passwords) {
      const isAdmin = admins?.includes(userPrincipal(user)) ?? user === brokerUser
      if (isAdmin && password !== '') found.set(`${user}\0${password}`, { user, password })
    }
  }
  return [...found].toSorted(([a], [b]) => (a < b ? -1 : 1)).map(([, each]) => each)
}
