import { ClusterError, type LogEvent } from '@trimaran/common'
import { hasSecret } from '../config/secrets.ts'
import type { LinkGuard } from './link-guard.ts'
import type { LinkConfig, LinkAuthMethod } from './auth-methods.ts'

const remedy =
  'give all nodes the same node.link.secret, or map the inter-broker or the controller listener to SSL or SASL'

/**
 * Returns null if the links are in plaintext. `tell` gets the lines that say how they are secured. Throws BAD_CONFIG if
 * the node has peers and cannot give the protection that its settings ask for.
 */
export async function openLinkGuard(
  config: LinkConfig,
  logEvent: LogEvent,
  tell = logEvent,
): Promise<LinkGuard | null> {
  const { mode, isAsked, isAnythingSecured, peers, principals } = config.links
  if (!isAsked && principals !== null)
    tell('warn', 'node.link.principals has no effect, since the links are not secured', {
      hint: remedy,
    })
  if (!isAnythingSecured) return null
  const ways = isAsked ? await waysOrLack(config) : []
  const isClosed = ways.length === 0 && mode === 'auto' && peers === 'none'
  if (ways.length === 0 && !isClosed) {
    const hint = mode === 'none' ? 'node.link.security is none' : remedy
    tell(
      'warn',
      'links between nodes are not secured: whoever reaches the node port can vote, and read and change everything',
      { hint },
    )
    return null
  }
  const secured = isClosed ? `this node is secured and has no keys for links; ${remedy}` : ways
  if (typeof secured === 'string')
    tell('info', 'no other node can join this one', { reason: secured })
  else describe(secured, config, tell)
  return new (await import('./link-guard.ts')).LinkGuard(config, secured, logEvent)
}

async function waysOrLack(config: LinkConfig): Promise<readonly LinkAuthMethod[] | string> {
  try {
    return await (await import('./auth-methods.ts')).loadAuthMethods(config)
  } catch (error) {
    // Kafka starts a single node from a file with which no second one could log in.
    const { mode, peers } = config.links
    const isSpare =
      mode === 'auto' && peers !== 'some' && !hasSecret(config.properties, 'node.link.secret')
    if (isSpare && config.roles.broker && error instanceof ClusterError) return error.message
    throw error
  }
}

function describe(ways: readonly LinkAuthMethod[], { links }: LinkConfig, tell: LogEvent): void {
  const isClear = ways[0]?.tls === null
  tell(
    links.mode === 'accept' ? 'warn' : 'info',
    links.mode === 'accept'
      ? 'links between nodes may be in plaintext'
      : 'links between nodes are secured',
    {
      by: ways.map(({ name }) => name),
      ...(isClear && { note: 'without TLS only the beginning of a link is protected' }),
    },
  )
  const openTo = ways.find(way => way.openTo !== null)?.openTo
  if (openTo === undefined) return
  // Without an authorizer such a client may do everything anyway.
  const level = links.authorizer === null ? 'info' : 'warn'
  tell(level, 'clients may count as nodes', {
    who: openTo,
    hint: 'name the nodes in node.link.principals',
  })
}
