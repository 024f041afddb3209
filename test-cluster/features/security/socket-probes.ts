/** Observes what the sockets of a node under test offer to a client without credentials. */
import { once } from 'node:events'
import { get as httpGet } from 'node:http'
import { get as httpsGet } from 'node:https'
import { connect, type Socket } from 'node:net'
import { connect as connectTls } from 'node:tls'
import type { HostPort } from '@trimaran/common'
import { productVersion } from '@trimaran/common/tool'
import { apis, errorCodes } from '@trimaran/protocol'
import { GrpcTransport } from '@trimaran/transport/grpc-transport'
import { encodeEnvelope } from '@trimaran/transport/rpc/envelope'
import { KafkaClient } from '@trimaran/test-support/server/kafka-client'

export const clusterId = '4L6g3nShT-eMCtK--X86sw'

/** Resolves with null if the node closes the connection. */
async function send<T>(socket: Socket, request: (client: KafkaClient) => Promise<T>) {
  return request(new KafkaClient(socket))
    .catch(() => null)
    .finally(() => socket.destroy())
}

/** Returns null if the socket does not serve Kafka clients. */
export async function probeKafka(
  address: HostPort,
  ca: string,
  identity: { key: string; cert: string },
) {
  const versions = (socket: Socket) =>
    send(socket, client => client.request(apis.apiVersions, 0, {} as never))
  const isPlain = (await versions(connect(address))) !== null
  const open = (credentials = {}): Socket =>
    isPlain ? connect(address) : connectTls({ ...address, ca, ...credentials })
  if ((await versions(open(identity))) === null) return null
  const anyAcl = {
    resourceTypeFilter: 1,
    resourceNameFilter: null,
    patternTypeFilter: 1,
    principalFilter: null,
    hostFilter: null,
    operation: 1,
    permissionType: 1,
  }
  const acls = await send(open(), client => client.request(apis.describeAcls, 1, anyAcl))
  const sasl = await send(open(identity), client =>
    client.request(apis.saslHandshake, 1, { mechanism: 'UNKNOWN' }),
  )
  return {
    encryption: isPlain ? 'none' : 'tls',
    needsCertificate: (await versions(open())) === null,
    mechanisms: sasl?.mechanisms ?? [],
    anonymous:
      acls === null
        ? 'rejected'
        : acls.errorCode === errorCodes.CLUSTER_AUTHORIZATION_FAILED
          ? 'denied'
          : 'served',
  }
}

/** Opens a plaintext link to node 1. Returns null if the socket does not serve nodes. */
export async function probeInterNode({
  host,
  port,
}: HostPort): Promise<'served' | 'rejected' | null> {
  const transport = await GrpcTransport.load()
  const link = transport.dial(host, port)
  const identity = { clusterId, nodeId: 9, toNodeId: 1, incarnationId: clusterId, host, port }
  const rest = {
    authorizerDigest: '',
    copyDetection: null,
    controllerSettings: [],
    supportsMultiplexing: true,
    linkNumber: 0,
    stripeNumber: 0,
    uptimeMs: 0,
    release: productVersion,
  }
  link.write(encodeEnvelope({ kind: 'hello', hello: { ...identity, ...rest } }))
  return new Promise<'served' | 'rejected' | null>(resolve => {
    link.onMessage(() => resolve('served'))
    link.onClose(reason => resolve(reason?.includes('not authenticated') ? 'rejected' : null))
  }).finally(() => transport.close())
}

/** The Host header makes the request count as remote. */
export async function probeHttp(address: HostPort, path: string, ca: string) {
  const fetchStatusCode = async (get: typeof httpsGet): Promise<number> => {
    const request = get({ ...address, path, ca, agent: false, headers: { host: 'node.internal' } })
    const [response] = await once(request, 'response')
    return response.resume().statusCode
  }
  const plain = await fetchStatusCode(httpGet)
  if (plain !== 400) return { encryption: 'none', status: plain }
  return { encryption: 'tls', status: await fetchStatusCode(httpsGet) }
}
