import type { LinkPlan } from '../config/link-plan.ts'
import type { LinkAuthMethod } from '../link-security/auth-methods.ts'
import { type Assessment, type Finding, finding } from './protection.ts'

/** The outcome of loading the inter-node credentials, which depends on the contents of files. */
export type LinkSecurity =
  | { readonly kind: 'open' }
  | { readonly kind: 'closed'; readonly reason: string }
  | { readonly kind: 'secured'; readonly methods: readonly LinkAuthMethod[] }

export const secureLinksHint =
  'give all nodes the same node.link.secret, or map the inter-broker or the controller listener to SSL or SASL'

export function assessInterNode(plan: LinkPlan, security: LinkSecurity): Assessment {
  const bare = { encryption: 'none', methods: [], authorization: 'none' } as const
  switch (security.kind) {
    case 'open': {
      const hint = plan.mode === 'none' ? 'node.link.security is none' : secureLinksHint
      const message =
        'links between nodes are not secured: whoever reaches the node port can vote, and read and change everything'
      const findings = [finding('error', 'inter-node-open', message, { hint })]
      return { ...bare, authentication: 'none', findings }
    }
    case 'closed': {
      const message = 'no other node can join this one'
      const findings = [finding('info', 'inter-node-closed', message, { reason: security.reason })]
      return { ...bare, authentication: 'closed', findings }
    }
    case 'secured':
      return assessMethods(plan, security.methods)
  }
}

/** The peer chooses among the methods, so the weakest one decides. */
function assessMethods(plan: LinkPlan, methods: readonly LinkAuthMethod[]): Assessment {
  const isOptional = plan.mode === 'accept'
  const withoutTls = methods.filter(({ tls }) => tls === null).map(({ name }) => name)
  const who = methods.find(({ openTo }) => openTo !== null)?.openTo
  const findings: Finding[] = []
  if (isOptional) {
    const hint = 'set node.link.security=require once every node has credentials'
    findings.push(
      finding('error', 'inter-node-optional', 'links between nodes may be in plaintext', { hint }),
    )
  }
  if (withoutTls.length > 0) {
    const message = 'inter-node traffic without TLS is neither encrypted nor integrity-protected'
    const hint = 'use SSL or SASL_SSL on the controller listener'
    findings.push(finding('warning', 'unencrypted', message, { methods: withoutTls, hint }))
  }
  if (who !== undefined) {
    // Without an authorizer such a client has full access anyway.
    const severity = plan.authorizer === null ? 'info' : 'error'
    const details = { who, hint: 'name the nodes in node.link.principals' }
    findings.push(finding(severity, 'clients-as-nodes', 'clients may count as nodes', details))
  }
  const tlsMode = isOptional || withoutTls.length > 0 ? 'optional' : 'tls'
  return {
    encryption: withoutTls.length === methods.length ? 'none' : tlsMode,
    authentication: isOptional ? 'optional' : 'required',
    methods: methods.map(({ name }) => name),
    authorization: isOptional || who !== undefined ? 'none' : 'node-identity',
    findings,
  }
}
