import { productVersion } from '@trimaran/common/tool'
import type { GrpcLinksOptions } from './link-types.ts'
import { encodeEnvelope, type Hello } from './rpc/envelope.ts'

/** The node, and the link or stripe, for which a Hello is sent. */
export type HelloTarget = Pick<Hello, 'toNodeId'> &
  Partial<Pick<Hello, 'linkNumber' | 'stripeNumber'>>

/**
 * Encodes this node's Hello, the first message on each link, which identifies the node and its
 * release. `boundPort` is advertised if the configured port is 0.
 */
export function encodeHello(
  options: GrpcLinksOptions,
  { boundPort, uptimeMs }: { readonly boundPort: number; readonly uptimeMs: number },
  { toNodeId, linkNumber = 0, stripeNumber = 0 }: HelloTarget,
  copyDetection: Hello['copyDetection'],
): readonly Uint8Array[] {
  const { clusterId, nodeId, incarnationId, advertised } = options
  return encodeEnvelope({
    kind: 'hello',
    hello: {
      clusterId,
      nodeId,
      incarnationId,
      host: advertised.host,
      port: advertised.port === 0 ? boundPort : advertised.port,
      toNodeId,
      linkNumber,
      stripeNumber,
      supportsMultiplexing: true,
      supportsRelayedRequests: true,
      supportsKeepalive: true,
      controllerSettings: options.controllerSettings ?? [],
      authorizerDigest: options.authorizerDigest ?? '',
      uptimeMs,
      release: productVersion,
      copyDetection,
    },
  })
}
