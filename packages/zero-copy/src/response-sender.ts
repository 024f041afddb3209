import type { Socket } from 'node:net'
import {
  type DescriptorRange,
  freeBuffer,
  isBytes,
  type LogEvent,
  type OpenRegion,
  readRegions,
} from '@trimaran/common'
import type { SystemCalls } from './system-calls.ts'

/**
 * After this time, the rest of a response is read into memory, so that a slow consumer does not
 * keep deleted segments on disk.
 */
const defaultTimeoutMs = 2000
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
  readonly logEvent: LogEvent
  readonly timeoutMs?: number
}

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
   * which the caller must write. Nothing else may write to the socket in the meantime. `onSent`
   * receives the bytes that bypass Node, which the socket's own counter omits.
   */
  async send(
    socket: Socket,
    parts: readonly (Uint8Array | OpenRegion)[],
    onSent: (sizeBytes: number) => void,
  ): Promise<Uint8Array[]> {
    const transfer: Transfer = async range => {
      const result = await this.#options.calls.sendfile(socket, range)
      if (typeof result === 'string') {
        this.#logError(result)
        return null
      }
      this.sendfileBytes += result
      onSent(result)
      return result
    }
    const writer = new TimedWriter(socket, this.#options.timeoutMs ?? defaultTimeoutMs)
    const unsent: Uint8Array[] = []
    try {
      for (const [index, part] of parts.entries()) {
        if (isBytes(part)) {
          unsent.push(part)
          continue
        }
        onSent(this.#sendHeader(socket, unsent, unsent[0] === parts[0]))
        if (unsent.length > 0) await writer.write(unsent.splice(0))
        const sentBytes = await sendRegion(part, transfer, writer)
        if (socket.destroyed) return []
        if (sentBytes === part.length) continue
        const rest = await part.read(sentBytes, part.length - sentBytes)
        return [rest, ...(await readRegions(parts.slice(index + 1)))]
      }
      return unsent
    } finally {
      writer.stop()
    }
  }

  /**
   * Lets a partition's header share a packet with its records, which saves the consumer a wakeup.
   * The first header is sent at once, so that the consumer allocates its buffer in the meantime.
   * Removes what it has sent from `unsent`, and returns the number of bytes.
   */
  #sendHeader(socket: Socket, unsent: Uint8Array[], isFirst: boolean): number {
    const [header] = unsent
    if (header === undefined || unsent.length > 1 || socket.writableLength > 0) return 0
    const sentBytes = this.#options.calls.send(socket, header, !isFirst)
    if (sentBytes === header.length) unsent.pop()
    else unsent[0] = header.subarray(sentBytes)
    return sentBytes
  }

  #logError(error: string): void {
    if (disconnectErrors.has(error) || this.#loggedErrors.has(error)) return
    this.#loggedErrors.add(error)
    this.#options.logEvent('warn', 'sendfile failed, copying the records instead', { error })
  }
}

/** Resolves with the number of bytes that were sent, or null after an error. */
type Transfer = (range: DescriptorRange) => Promise<number | null>

/** Returns the number of bytes that were sent or queued in the socket. */
async function sendRegion(
  region: OpenRegion,
  transfer: Transfer,
  writer: TimedWriter,
): Promise<number> {
  let sentBytes = 0
  while (sentBytes < region.length && !writer.isStopped) {
    const count = await region.send(sentBytes, transfer)
    if (count === null) break
    sentBytes += count
    if (sentBytes === region.length) break
    const probe = await region.read(sentBytes, Math.min(probeBytes, region.length - sentBytes))
    sentBytes += probe.length
    await writer.write([probe])
  }
  return sentBytes
}

/** Writes to a socket, and stops waiting for it after a timeout or an error. */
class TimedWriter {
  isStopped = false
  readonly #socket: Socket
  readonly #timer: NodeJS.Timeout
  #wake = (): void => {}

  constructor(socket: Socket, timeoutMs: number) {
    this.#socket = socket
    this.#timer = setTimeout(() => this.stop(), timeoutMs).unref()
  }

  /** Queues the buffers. Unless `isStopped` is set afterwards, the kernel has all of them. */
  write(buffers: readonly Uint8Array[]): Promise<void> {
    return new Promise(resolve => {
      this.#wake = resolve
      let pendingCount = buffers.length
      this.#socket.cork()
      for (const buffer of buffers) {
        this.#socket.write(buffer, error => {
          if (error) return this.stop()
          freeBuffer(buffer)
          if (--pendingCount === 0) resolve()
        })
      }
      this.#socket.uncork()
      if (this.isStopped) resolve()
    })
  }

  stop(): void {
    this.isStopped = true
    clearTimeout(this.#timer)
    this.#wake()
  }
}
