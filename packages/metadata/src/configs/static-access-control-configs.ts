const keyPatterns: readonly RegExp[] = [
  /^(?:super\.users|allow\.everyone\.if\.no\.acl\.found|config\.providers)$/,
  /^allow\.missing\.authorizer$/,
  /^initial\.(?:acls|scram\.credentials)$/,
  /^console\.(?:anonymous\.write|enable|listener\.name|password|read\.only|user)$/,
  /^http\.(?:allowed\.hosts|listener|ssl\.enable|token(?:\.file)?|trust\.loopback)$/,
  /^node\.link\.[a-z.]+$/,
]

/**
 * Returns true for the broker keys that control access, and that nodes read only from their static
 * configuration. A stored dynamic value has no effect.
 */
export const isStaticAccessControlConfig = (key: string): boolean =>
  keyPatterns.some(pattern => pattern.test(key))
