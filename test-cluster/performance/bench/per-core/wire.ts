/** A connection with one request in flight, which costs far less CPU time than a client library. */
import { once } from 'node:events'
import { connect, type Socket } from 'node:net'
import {
  type Api,
  decodeResponse,
  type Decoded,
  type Encodable,
  encodeRequest,
  errorCodes,
  errorInfo,
  responseReader,
  type Struct,
} from '@trimaran/protocol'
import type { Address } from '../client.ts'

const correlationIdPosition = 8
const sizeBytes = 4

export const buildFrame = <Q extends Struct, R extends Struct>(
  api: Api<Q, R>,
  version: number,
  body: Encodable<Q>,
): Buffer =>
  Buffer.concat(encodeRequest(api, version, { correlationId: 0, clientId: 'load' }, body))

export function checkErrorCode(errorCode: number | undefined, api: Api): void {
  if (errorCode === errorCodes.NONE) return
  const problem =
    errorCode === undefined ? 'is empty' : `has the error ${errorInfo(errorCode).name}`
  throw new Error(`a ${api.name} response ${problem}`)
}

/** One side of a conversation. Both methods may throw, which fails the load. */
export interface Script {
  nextFrame(): Buffer
  /** Checks the response to the last frame, and returns how many operations it completed. */
  check(wire: Wire): number
}

export class Wire {
  readonly #socket: Socket
  readonly #input: Buffer
  #receivedBytes = 0
  #correlationId = 0
  #onResponse = (): void => {}
  #onFailure = (_error: unknown): void => {}

  private constructor({ host, port }: Address, responseBytesMax: number) {
    this.#input = Buffer.allocUnsafeSlow(responseBytesMax)
    const onread = {
      // Node requests the next buffer after each read, so a response arrives in one piece.
      buffer: () =>
        this.#receivedBytes === 0 ? this.#input : this.#input.subarray(this.#receivedBytes),
      callback: (byteCount: number) => this.#onRead(byteCount),
    }
    this.#socket = connect({ host, port, noDelay: true, onread })
    this.#socket.on('error', error => this.#onFailure(error))
    this.#socket.on('end', () => this.#onFailure(new Error(`port ${port} closed a connection`)))
  }

  static async open(address: Address, responseBytesMax = 64 * 1024): Promise<Wire> {
    const wire = new Wire(address, responseBytesMax)
    await once(wire.#socket, 'connect')
    return wire
  }

  /** Sends one request after another while `proceeds`, which gets the completed operations. */
  run(script: Script, proceeds: (operations: number) => boolean): Promise<void> {
    const send = (): void => {
      const frame = script.nextFrame()
      frame.writeInt32BE(++this.#correlationId, correlationIdPosition)
      this.#socket.write(frame)
    }
    return new Promise((resolve, reject) => {
      this.#onFailure = reject
      this.#onResponse = () => (proceeds(script.check(this)) ? send() : resolve())
      send()
    })
  }

  /** Decodes the response that has just arrived. Its records are valid until the next request. */
  decode<Q extends Struct, R extends Struct>(api: Api<Q, R>, version: number): Decoded<R> {
    const frame = this.#input.subarray(sizeBytes, sizeBytes + this.#input.readInt32BE(0))
    const { correlationId, body } = decodeResponse(api, version, responseReader(frame))
    if (correlationId !== this.#correlationId)
      throw new Error(`got the response ${correlationId} to the request ${this.#correlationId}`)
    return body
  }

  close(): void {
    this.#socket.destroy()
  }

  #onRead(byteCount: number): boolean {
    this.#receivedBytes += byteCount
    if (this.#receivedBytes < sizeBytes) return true
    const frameBytes = sizeBytes + this.#input.readInt32BE(0)
    try {
      if (frameBytes > this.#input.length || frameBytes < this.#receivedBytes)
        throw new Error(`got ${this.#receivedBytes} bytes of a response of ${frameBytes} bytes`)
      if (this.#receivedBytes < frameBytes) return true
      this.#receivedBytes = 0
      this.#onResponse()
    } catch (error) {
      this.#onFailure(error)
      this.close()
    }
    return true
  }
}
