/** Identifies the REST proxy's Kafka requests, also on the node to which they are relayed. */

export const proxyClientId = 'trimaran-rest-proxy'

/** In a request header, the client ID follows the API key, the version and the correlation ID. */
const clientIdOffset = 8
const encodedClientId = Buffer.from([0, proxyClientId.length, ...Buffer.from(proxyClientId)])

export const isProxyRequest = (frame: Uint8Array): boolean =>
  encodedClientId.equals(frame.subarray(clientIdOffset, clientIdOffset + encodedClientId.length))
