/**
 * The baseline ("floor") is the minimum work that Node needs to acknowledge a record: the same TCP
 * frames, the same gRPC links, and one file per replica. It has no validation, state, high
 * watermark or failure handling.
 */
import { once } from 'node:events'
import { type AddressInfo, createServer, type Socket } from 'node:net'
import { join } from 'node:path'
import { must } from '@trimaran/common'
import {
  type Api,
  apis,
  codecsOf,
  decodeRequestHeader,
  encodeResponse,
  errorCodes,
  FrameReader,
  Reader,
  type RequestOf,
  type ResponseOf,
  versionRange,
} from '@trimaran/protocol'
import type { GrpcTransport } from '@trimaran/transport/grpc-transport'
import type { LinkStream } from '@trimaran/transport/link-stream'
import { LogFile } from './log-file.ts'
import { type Append, Peer } from './peer.ts'

export const floorHost = '127.0.0.1'
/** There is one topic, under whatever name a client asks for. */
const topicId = 'AAAAAAAAAAAAAAAAAAAAKg'
const served = [apis.produce, apis.metadata, apis.apiVersions, apis.initProducerId]
const errorCode = errorCodes.NONE

export interface FloorPorts {
  readonly clients: number
  readonly links: number
}

/** Every node has a replica of every partition. Its id is its place in the list of all nodes. */
export class FloorNode {
  readonly #transport: GrpcTransport
  readonly #files: readonly LogFile[]
  readonly #server = createServer({ noDelay: true }, socket => this.#serve(socket))
  readonly #peers: Peer[] = []
  #nodes: readonly FloorPorts[] = []
  #onPeer: () => void = () => {}
  #isFlushDue = false

  constructor(transport: GrpcTransport, directory: string, partitionCount: number) {
    this.#transport = transport
    this.#files = Array.from(
      { length: partitionCount },
      (_, partition) => new LogFile(join(directory, `${partition}.log`)),
    )
  }

  async listen(): Promise<FloorPorts> {
    await once(this.#server.listen(0, floorHost), 'listening')
    const links = await this.#transport.listen(
      { host: floorHost, port: 0 },
      {
        accept: link => this.#addPeer(link),
        clients: socket => socket.destroy(),
        rejectionReason: () => null,
        logEvent: () => {},
      },
    )
    return { clients: (this.#server.address() as AddressInfo).port, links }
  }

  /** Connects to the preceding nodes, and resolves when the following ones have connected too. */
  async link(nodes: readonly FloorPorts[], nodeId: number): Promise<void> {
    this.#nodes = nodes
    for (const { links } of nodes.slice(0, nodeId))
      this.#addPeer(this.#transport.dial(floorHost, links))
    while (this.#peers.length < nodes.length - 1)
      await new Promise<void>(added => (this.#onPeer = added))
  }

  close(): void {
    this.#server.close()
    this.#transport.close()
    for (const file of this.#files) file.close()
  }

  #addPeer(link: LinkStream): void {
    this.#peers.push(new Peer(link, this.#append, this.#flushSoon))
    this.#onPeer()
  }

  readonly #append: Append = (partition, batch, written) =>
    must(this.#files[partition], 'the request names an unknown partition').append(batch, written)

  readonly #flushSoon = (): void => {
    if (this.#isFlushDue) return
    this.#isFlushDue = true
    setImmediate(() => {
      this.#isFlushDue = false
      for (const peer of this.#peers) peer.flush()
      for (const file of this.#files) file.flush()
    })
  }

  #serve(socket: Socket): void {
    const frames = new FrameReader()
    socket.on('error', () => socket.destroy())
    socket.on('data', (chunk: Buffer) => {
      frames.add(chunk)
      for (let frame = frames.next(); frame !== null; frame = frames.next())
        this.#answer(socket, frame)
    })
  }

  /** Responses need no ordering, because these clients have one request in flight. */
  #answer(socket: Socket, frame: Buffer): void {
    const reader = new Reader(frame)
    const { apiKey, apiVersion, correlationId } = decodeRequestHeader(reader)
    const request = <A extends Api>(api: A) =>
      codecsOf(api).request(apiVersion).decode(reader) as RequestOf<A>
    const respond = <A extends Api>(api: A, body: ResponseOf<A>, version = apiVersion): void => {
      for (const piece of encodeResponse(api, version, correlationId, body)) socket.write(piece)
    }
    switch (apiKey) {
      case apis.produce.key:
        return this.#produce(request(apis.produce), body => respond(apis.produce, body))
      case apis.metadata.key:
        return respond(apis.metadata, this.#metadata(request(apis.metadata)))
      case apis.initProducerId.key:
        return respond(apis.initProducerId, { errorCode, producerId: 1, producerEpoch: 0 })
      case apis.apiVersions.key:
        return apiVersion > versionRange(apis.apiVersions.versions).max
          ? respond(apis.apiVersions, { errorCode: errorCodes.UNSUPPORTED_VERSION, apiKeys }, 0)
          : respond(apis.apiVersions, { errorCode, apiKeys })
      default:
        socket.destroy()
    }
  }

  #produce(
    { topicData }: RequestOf<typeof apis.produce>,
    respond: (body: ResponseOf<typeof apis.produce>) => void,
  ): void {
    const { name, partitionData } = must(topicData[0], 'the request has no topic')
    let missing = partitionData.length * this.#nodes.length
    const written = (): void => {
      if (--missing > 0) return
      const partitionResponses = partitionData.map(({ index }) => ({
        index,
        errorCode,
        baseOffset: 0,
        logAppendTimeMs: -1,
      }))
      respond({ responses: [{ name, topicId, partitionResponses }] })
    }
    for (const { index, records } of partitionData) {
      const batch = must(records, 'the request has no records')
      this.#append(index, batch, written)
      for (const peer of this.#peers) peer.copy(index, batch, written)
    }
    this.#flushSoon()
  }

  #metadata({ topics }: RequestOf<typeof apis.metadata>): ResponseOf<typeof apis.metadata> {
    const nodeIds = [...this.#nodes.keys()]
    const partitions = this.#files.map((_, partitionIndex) => ({
      errorCode,
      partitionIndex,
      leaderId: partitionIndex % nodeIds.length,
      replicaNodes: nodeIds,
      isrNodes: nodeIds,
    }))
    return {
      brokers: this.#nodes.map(({ clients }, nodeId) => ({
        nodeId,
        host: floorHost,
        port: clients,
      })),
      controllerId: 0,
      topics: (topics ?? []).map(({ name }) => ({ errorCode, name, topicId, partitions })),
    }
  }
}

const apiKeys = served.map(({ key, versions }) => {
  const { min, max } = versionRange(versions)
  return { apiKey: key, minVersion: min, maxVersion: max }
})
