/**
 * A link carries the traffic of Kafka's two inter-node listeners, and a scope is the right to one
 * of them. The names are sent in the handshake, so they must not change.
 */
export const allScopes = ['inter-broker', 'controller'] as const
export type LinkScope = (typeof allScopes)[number]

/** What this node allows the peer on one connection. */
export interface LinkGrant {
  readonly isAuthenticated: boolean
  /** In the order of `allScopes`. */
  readonly scopes: readonly LinkScope[]
  /** Whether a new handshake, started by this node, could grant the missing scope. */
  mayGain(scope: LinkScope): boolean
}

export const plaintextGrant = (scopes: readonly LinkScope[] = allScopes): LinkGrant => ({
  isAuthenticated: false,
  scopes,
  mayGain: () => false,
})

/** The two connections of a link must have grants with the same key. */
export const grantKey = ({ isAuthenticated, scopes }: LinkGrant): string =>
  `${isAuthenticated} ${scopes.join()}`

export const unionOfScopes = (
  credentials: readonly { readonly scopes: readonly LinkScope[] }[],
): readonly LinkScope[] =>
  allScopes.filter(scope => credentials.some(({ scopes }) => scopes.includes(scope)))
