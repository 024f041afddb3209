import { apis } from '@trimaran/protocol'

const servedApiKeys: ReadonlySet<number> = new Set([
  ...[apis.apiVersions, apis.saslHandshake, apis.saslAuthenticate].map(api => api.key),
  ...[apis.fetch, apis.listOffsets, apis.offsetForLeaderEpoch].map(api => api.key),
])
const firstPrivateKey = 32_000

/**
 * A broker that cannot apply metadata because its disk is hung may no longer be the leader or
 * coordinator. It serves only reads and diagnostics. Any other request closes the connection, which
 * makes the client try another broker.
 */
export function isServedWithStaleMetadata(frame: Uint8Array): boolean {
  const apiKey = ((frame[0] ?? 0) << 8) | (frame[1] ?? 0)
  return servedApiKeys.has(apiKey) || apiKey >= firstPrivateKey
}
