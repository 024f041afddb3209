/** The ApiVersions and SASL exchange at the start of a connection, and response framing. */
import { productVersion } from '@trimaran/common/tool'
import {
  apis,
  decodeResponse,
  encodeRequest,
  errorCodes,
  FrameReader,
  FramingError,
  trimaranSoftwareName,
  responseReader,
  versionRange,
  type Api,
  type Decoded,
  type Encodable,
  type Struct,
} from '@trimaran/protocol'
import { BadAddressError, ConnectionError, protocolMismatch, type ClientError } from '../errors.ts'

/** The versions that a broker supports, by API key. */
export type Versions = ReadonlyMap<number, { readonly min: number; readonly max: number }>

/** Returns the client software name and version for ApiVersions (KIP-511). */
export const softwareOf = (name: string) => ({
  clientSoftwareName: name,
  clientSoftwareVersion: productVersion,
})

/** Returns the highest API version that both sides support, or null if there is none. */
export function commonVersion(versions: Versions, definition: Api): number | null {
  const brokerRange = versions.get(definition.key)
  const clientRange = versionRange(definition.versions)
  if (brokerRange === undefined) return null
  const version = Math.min(brokerRange.max, clientRange.max)
  return version >= Math.max(brokerRange.min, clientRange.min) ? version : null
}

export function decodeResponseFrame<Q extends Struct, R extends Struct>(
  definition: Api<Q, R>,
  version: number,
  frame: Buffer,
): Decoded<R> {
  // A broker that does not support this ApiVersions version responds with version 0 (KIP-511).
  const isVersion0 =
    definition.key === apis.apiVersions.key &&
    frame.readInt16BE(4) === errorCodes.UNSUPPORTED_VERSION
  return decodeResponse(definition, isVersion0 ? 0 : version, responseReader(frame)).body
}

export const tlsRequiredError = (brokerAddress: string): ClientError =>
  protocolMismatch(`${brokerAddress} requires TLS. Set security.protocol to SSL or SASL_SSL.`)

/**
 * Returns the next complete response frame, or null.
 * @throws ConnectionError or ClientError if the bytes are not a Kafka response
 */
export function nextResponseFrame(frames: FrameReader, brokerAddress: string): Buffer | null {
  try {
    const frame = frames.next()
    if (frame === null || frame.length >= 4) return frame
    throw new FramingError('a response without a correlation id', frame.length)
  } catch (error) {
    if (!(error instanceof FramingError)) throw error
    // A TLS alert starts with the bytes 0x15 0x03, which were read as the frame size.
    if (error.frameBytes >>> 16 === 0x1503) throw tlsRequiredError(brokerAddress)
    throw new BadAddressError(
      `${brokerAddress} sent a frame of ${error.frameBytes} bytes: this is not a Kafka listener`,
    )
  }
}

/** Sends a channel's handshake requests (ApiVersions and SASL), one at a time. */
export class Handshake {
  /** The broker's `host:port`. */
  readonly brokerAddress: string
  readonly #clientId: string
  readonly #timeoutMs: number
  readonly #write: (parts: readonly Uint8Array[]) => void
  readonly #frames = new FrameReader()
  #response: PromiseWithResolvers<Buffer> | null = null
  #failure: Error | null = null
  /** Kafka clients reserve the highest correlation ids for SASL. */
  #correlationId = 0x7fffff00

  constructor(
    brokerAddress: string,
    clientId: string,
    timeoutMs: number,
    write: (parts: readonly Uint8Array[]) => void,
  ) {
    this.brokerAddress = brokerAddress
    this.#clientId = clientId
    this.#timeoutMs = timeoutMs
    this.#write = write
  }

  async requestVersions(): Promise<Versions> {
    const software = softwareOf(trimaranSoftwareName)
    let response = await this.request(apis.apiVersions, 3, software)
    if (response.errorCode === errorCodes.UNSUPPORTED_VERSION)
      response = await this.request(apis.apiVersions, 0, software)
    const supported = [...response.apiKeys, ...response.privateApiKeys]
    return new Map(supported.map(api => [api.apiKey, { min: api.minVersion, max: api.maxVersion }]))
  }

  async request<Q extends Struct, R extends Struct>(
    definition: Api<Q, R>,
    version: number,
    body: Encodable<Q>,
  ): Promise<Decoded<R>> {
    if (this.#failure !== null) throw this.#failure
    const header = { correlationId: ++this.#correlationId, clientId: this.#clientId }
    const timeoutMessage = `${this.brokerAddress} did not respond to ${definition.name} within ${this.#timeoutMs} ms`
    this.#response = Promise.withResolvers()
    this.#write(encodeRequest(definition, version, header, body))
    const timer = setTimeout(() => this.fail(new ConnectionError(timeoutMessage)), this.#timeoutMs)
    try {
      return decodeResponseFrame(definition, version, await this.#response.promise)
    } finally {
      clearTimeout(timer)
    }
  }

  add(bytes: Buffer): void {
    this.#frames.add(bytes)
    try {
      for (let frame; (frame = nextResponseFrame(this.#frames, this.brokerAddress)) !== null;)
        if (frame.readInt32BE(0) === this.#correlationId) this.#response?.resolve(frame)
    } catch (error) {
      this.fail(error as Error)
    }
  }

  fail(error: Error): void {
    this.#failure ??= error
    this.#response?.reject(this.#failure)
  }

  /** @throws the connection's error, if it failed after the last response */
  throwIfFailed(): void {
    if (this.#failure !== null) throw this.#failure
  }
}
