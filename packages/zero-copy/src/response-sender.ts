import type { Socket } from 'node:net'
import { freeBuffer, isBytes, type LogEvent, type OpenRegion, readRegions } from '@trimaran/common'
import type { CachedFiles, Transfer } from './cached-files.ts'
import type { SystemCalls } from './system-calls.ts'

/**
 * A slow consumer must not keep deleted segments on disk. After this time, the rest of a response
 * is read into memory once it fits. A larger one releases its files if it stalls for this long.
 */
const defaultTimeoutMs = 2000
/** A response that progresses keeps its files for 60 s, Kafka's default `file.delete.delay.ms`. */
const pinnedTimeoutsMax = 30
/** A reservation covers only records, so this much of a response is not charged to it. */
const headerBytesMax = 16 * 1024
/** The size of each read if `sendfile` fails. Every reservation for records covers it. */
const copyBytes = 64 * 1024
/**
 * Node has no event for "the socket is writable" unless it has data of its own to write. When the
 * socket's buffer is full, this many bytes therefore go through Node.
 */
const probeBytes = 16 * 1024
/**
 * These errors are not logged. They mean that the client has disconnected, which the listener
 * notices with its next write.
 */
const disconnectErrors: ReadonlySet<string> = new Set(['EPIPE', 'ECONNRESET', 'ETIMEDOUT'])

interface Options {
  readonly calls: SystemCalls
  readonly cachedFiles: CachedFiles
  readonly logEvent: LogEvent
  readonly timeoutMs?: number
}

type Part = Uint8Array | OpenRegion
type OnSent = (sizeBytes: number) => void

/** Sends responses that contain file regions. */
export class ResponseSender {
  sendfileBytes = 0
  readonly #options: Options
  readonly #loggedErrors = new Set<string>()

  constructor(options: Options) {
    this.#options = options
  }

  /**
   * Sends the parts up to the last region, or until the timeout. Resolves with the remaining bytes,
   * which the caller must write. Nothing else may write to the socket in the meantime. `onSent` is
   * called on progress, with the bytes that bypass Node, which the socket's own counter omits.
   * The response's records never take more than `memoryBytes`.
   */
  async send(
    socket: Socket,
    parts: readonly Part[],
    onSent: OnSent,
    memoryBytes = Infinity,
  ): Promise<Uint8Array[]> {
    const timeoutMs = this.#options.timeoutMs ?? defaultTimeoutMs
    const response = new PendingResponse(socket, parts, memoryBytes, timeoutMs)
    try {
      while (response.regionBytes > 0 && response.isWritable && !response.shouldCopy) {
        const part = parts[response.index] as Part
        const pending = isBytes(part)
          ? this.#sendBytes(response, part, onSent)
          : (this.#options.cachedFiles.nextSendTurn() ?? this.#sendRegion(response, part, onSent))
        if (pending !== null) await response.wait(pending)
      }
      if (!response.isWritable) return []
      if (response.regionBytes > 0) return await response.readRest()
      return parts.slice(response.index) as Uint8Array[]
    } finally {
      response.stop()
    }
  }

  /**
   * Lets a partition's header share a packet with its records, which saves the consumer a wakeup.
   * Like the methods below, it returns null if there is nothing to wait for.
   */
  #sendBytes(response: PendingResponse, bytes: Uint8Array, onSent: OnSent): Promise<void> | null {
    const { socket } = response
    const sentBytes = socket.writableLength > 0 ? 0 : this.#options.calls.send(socket, bytes)
    onSent(sentBytes)
    response.advance(bytes.length)
    if (sentBytes < bytes.length) return response.write(bytes.subarray(sentBytes), bytes)
    freeBuffer(bytes)
    return null
  }

  #sendRegion(response: PendingResponse, region: OpenRegion, onSent: OnSent): Promise<void> | null {
    const { calls, cachedFiles } = this.#options
    const { socket, position } = response
    const offeredBytes = region.length - position
    const finish = (transfer: Transfer): Promise<void> | null =>
      this.#onTransfer(response, transfer, onSent) ? null : this.#copyNext(response, region)
    if (response.hasFailed) return finish({ result: null, offeredBytes })
    // On XFS, `sendfile` waits for a write to the same file, which may wait for the disk.
    const range = region.isBeingWritten?.() === true ? null : region.rangeIfOpen?.(position)
    const transfer = range ? cachedFiles.send(socket, range) : null
    if (transfer !== null) return finish(transfer)
    return region
      .send(position, uncached => calls.sendfile(socket, uncached))
      .then(result => finish({ result, offeredBytes }) ?? undefined)
  }

  /** Returns true if the socket has accepted all bytes. */
  #onTransfer(
    response: PendingResponse,
    { result, offeredBytes }: Transfer,
    onSent: OnSent,
  ): boolean {
    if (typeof result === 'number') {
      this.sendfileBytes += result
      response.advance(result)
      onSent(result)
    } else {
      if (result !== null) this.#logError(result)
      response.hasFailed = true
      onSent(0)
    }
    return result === offeredBytes
  }

  /** Writes the next bytes of the region through Node, which waits until the socket has room. */
  async #copyNext(response: PendingResponse, region: OpenRegion): Promise<void> {
    const { calls } = this.#options
    const { position, hasFailed } = response
    if (!response.isWritable || response.shouldCopy) return
    const lengthBytes = Math.min(hasFailed ? copyBytes : probeBytes, region.length - position)
    const range = region.rangeIfOpen?.(position)
    const cached = range && calls.readCached({ ...range, lengthBytes })
    const bytes = cached ? Buffer.from(cached) : await region.read(position, lengthBytes)
    response.advance(lengthBytes)
    await response.write(bytes)
  }

  #logError(error: string): void {
    if (disconnectErrors.has(error) || this.#loggedErrors.has(error)) return
    this.#loggedErrors.add(error)
    this.#options.logEvent('warn', 'sendfile failed, copying the records instead', { error })
  }
}

/** The progress of one response. */
class PendingResponse {
  readonly socket: Socket
  readonly parts: readonly Part[]
  /** The next byte to send is at `position` in the part at `index`. */
  index = 0
  position = 0
  /** The unsent bytes in regions. */
  regionBytes = 0
  /** True once `sendfile` has failed, after which the records are copied. */
  hasFailed = false
  readonly #freeMemoryBytes: number
  readonly #timeoutMs: number
  #timer: NodeJS.Timeout | undefined
  #timeoutCount = 0
  #hasProgressed = false
  #hasWriteFailed = false
  #wake = (): void => {}

  constructor(socket: Socket, parts: readonly Part[], memoryBytes: number, timeoutMs: number) {
    this.socket = socket
    this.parts = parts
    this.#freeMemoryBytes = memoryBytes + headerBytesMax
    for (const part of parts) {
      if (isBytes(part)) this.#freeMemoryBytes -= part.length
      else this.regionBytes += part.length
    }
    this.#timeoutMs = timeoutMs
  }

  /** Starts the timeout, which most responses do not need, because they are sent at once. */
  wait(pending: Promise<void>): Promise<void> {
    this.#timer ??= setInterval(() => this.#onTimeout(), this.#timeoutMs).unref()
    return pending
  }

  get isWritable(): boolean {
    return !this.socket.destroyed && !this.#hasWriteFailed
  }

  /** True if the rest should be read into memory. It then stays true. */
  get shouldCopy(): boolean {
    return (this.hasFailed || this.#timeoutCount > 0) && this.regionBytes <= this.#freeMemoryBytes
  }

  /** Records that bytes of the current part were sent or queued. */
  advance(sizeBytes: number): void {
    const part = this.parts[this.index] as Part
    this.#hasProgressed = true
    this.position += sizeBytes
    if (!isBytes(part)) this.regionBytes -= sizeBytes
    if (this.position < part.length) return
    if (!isBytes(part)) part.close()
    this.index++
    this.position = 0
  }

  /** Resolves when the kernel has the bytes, unless the write fails or `shouldCopy` is set. */
  write(bytes: Uint8Array, ownedView = bytes): Promise<void> {
    return new Promise(resolve => {
      this.#wake = resolve
      this.socket.write(bytes, error => {
        if (error) this.#hasWriteFailed = true
        else freeBuffer(ownedView)
        resolve()
      })
      if (this.shouldCopy) resolve()
    })
  }

  async readRest(): Promise<Uint8Array[]> {
    this.stop()
    const { parts, index, position } = this
    if (position === 0) return readRegions(parts.slice(index))
    const region = parts[index] as OpenRegion
    const first = await region.read(position, region.length - position)
    return [first, ...(await readRegions(parts.slice(index + 1)))]
  }

  stop(): void {
    clearInterval(this.#timer)
  }

  #onTimeout(): void {
    this.#timeoutCount++
    if (this.shouldCopy) return this.#wake()
    if (!this.#hasProgressed || this.#timeoutCount >= pinnedTimeoutsMax) {
      for (const part of this.parts) if (!isBytes(part)) part.close()
      this.stop()
    }
    this.#hasProgressed = false
  }
}
