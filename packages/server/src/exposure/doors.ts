/**
 * The table of side doors: the ways in which a stranger could bypass a cluster's authentication or
 * ACLs, and what a node does about each. Startup, `start --check` and `security check` all use it.
 *
 * These doors have no row, because they are closed without a decision:
 *
 * - Links use a super user's password if the inter-node listeners have no credentials
 *   (`adminPasswords` in the link configuration).
 * - The controller port rejects remote anonymous clients (strangers.ts).
 * - The HTTP port requires `http.token`.
 * - The registry and the REST proxy authenticate like a Kafka listener.
 *
 * A PLAINTEXT client listener stays open, also if it is the inter-broker listener. It is not a side
 * door: the operator has listed and advertised it, compose files point their tools at it, and
 * unlike a link it is subject to the ACLs. `security check` reports it.
 */
import type { LinkSecurityConfig } from '@trimaran/config/link-security-config'
import type { SecurityFinding } from './protection.ts'

/** `close`: the node starts, and accepts no links. `refuse`: it does not start. */
type Verdict = 'allow' | 'close' | 'refuse'

interface Door {
  /** The ID of the finding, whose hint names the setting that fixes it. */
  readonly id: string
  /** The setting with which the node starts anyway, unless the finding names its own. */
  readonly optOut?: string
  readonly decide: (links: LinkSecurityConfig) => Verdict
}

/** A node that can run alone gives up its links instead of its clients. */
const decideLinks = ({ mode, restrictsClients, peers }: LinkSecurityConfig): Verdict => {
  if (mode === 'none' || mode === 'accept' || !restrictsClients) return 'allow'
  return peers === 'some' ? 'refuse' : 'close'
}

const openLinks = 'node.link.security=none'

const doors: readonly Door[] = [
  // Links without authentication.
  { id: 'inter-node-open', optOut: openLinks, decide: decideLinks },
  // Links that accept a client's password or certificate.
  { id: 'clients-as-nodes', optOut: openLinks, decide: decideLinks },
  // A running controller whose links have no authentication.
  { id: 'controller-open', optOut: openLinks, decide: () => 'refuse' },
  // Tokens of another tenant or another service. Kafka does not start either.
  { id: 'unverified-issuer', decide: () => 'refuse' },
  { id: 'unverified-audience', decide: () => 'refuse' },
  // Client certificates without a trust store. To trust public CAs, name their bundle as the store.
  { id: 'public-client-certificates', decide: () => 'refuse' },
  // An http:// registry or REST proxy that takes the passwords of a listener with TLS.
  {
    id: 'registry-plaintext-passwords',
    optOut: 'schema.registry.allow.plaintext=true',
    decide: () => 'refuse',
  },
  {
    id: 'proxy-plaintext-passwords',
    optOut: 'rest.proxy.allow.plaintext=true',
    decide: () => 'refuse',
  },
]

/** Only errors count, so links that are reachable only from this machine stay as they are. */
export function decideDoor({ id, severity }: SecurityFinding, links: LinkSecurityConfig): Verdict {
  if (severity !== 'error') return 'allow'
  return doors.find(door => door.id === id)?.decide(links) ?? 'allow'
}

/** Returns the problem, the setting that opts out, and the one that fixes it. */
export function describeDoor({ id, message, details }: SecurityFinding): string {
  const { reason, hint, optOut = doors.find(door => door.id === id)?.optOut } = details
  const cause = typeof reason === 'string' ? ` (${reason})` : ''
  const consent = typeof optOut === 'string' ? `${optOut} accepts this risk; ` : ''
  return `${message}${cause}; ${consent}to fix it, ${String(hint)}`
}
