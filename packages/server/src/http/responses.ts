import type { Server, ServerResponse } from 'node:http'
import type { Socket } from 'node:net'
import { JobCancelled, type Scheduler, Semaphore, type Task } from '@trimaran/common'
import type { WriteText } from '@trimaran/common/metrics'

export const textType = 'text/plain; charset=utf-8'

const headersFor = (type: string) => ({
  'content-type': type,
  'cache-control': 'no-store',
  'x-content-type-options': 'nosniff',
})

export function respond(response: ServerResponse, code: number, type: string, body: string): void {
  response.writeHead(code, headersFor(type)).end(body)
}

/**
 * By default, Node aborts an unfinished response when its client half-closes the connection, as
 * `nc -N` and BusyBox wget do after their request. With this option, a client that has closed the
 * whole connection is detected only when a write fails.
 */
export function allowHalfOpen(server: Server): void {
  Object.assign(server, { httpAllowHalfOpen: true })
}

/** Restores Node's default for a response that may not write for a long time. */
export function abortOnHalfClose(response: ServerResponse): void {
  const { socket } = response.req
  const end = (): void => void socket.end()
  const watch = (): void => {
    if (socket.readableEnded) end()
    else socket.once('end', end)
  }
  // A pipelined response gets the socket after the earlier ones.
  if (response.socket === null) response.once('socket', watch)
  else watch()
  response.once('close', () => socket.off('end', end))
}

/** Encoding this many characters takes about 200 µs. */
const chunkLength = 64 * 1024
/**
 * A response pauses while this much is unsent, so the port's 256 connections buffer about 128 MiB.
 * Node sends only after a slice, so a lower limit would cut the long slices of a busy node short.
 */
const unsentBytesMax = 512 * 1024
/**
 * The responses of one endpoint that are computed at a time, each with megabytes of working memory.
 * A paused response does not count, so clients that do not read cannot block the others.
 */
const computingResponsesMax = 4
/** Each holds its whole body until the client has read it. */
const bufferedResponsesMax = 16
/** Node limits pipelining by the size of the queued responses, but these are still empty. */
const pipelinedRequestsMax = 64
/** Ends a response whose client has stopped reading, or whose node has halted. */
const idleTimeoutMs = 30_000

const permitsByScheduler = new WeakMap<Scheduler, Map<string, Semaphore>>()
const pipelinedCounts = new WeakMap<Socket, number>()

function permitsOf(scheduler: Scheduler, endpoint: string, count: number): Semaphore {
  const byEndpoint = permitsByScheduler.get(scheduler) ?? new Map<string, Semaphore>()
  const permits = byEndpoint.get(endpoint) ?? new Semaphore(count)
  permitsByScheduler.set(scheduler, byEndpoint.set(endpoint, permits))
  return permits
}

/** Also resolves if the response closes. */
export const nextEvent = (response: ServerResponse, event: 'drain' | 'socket'): Promise<void> =>
  new Promise(resolve => {
    const settle = (): void => {
      response.off(event, settle).off('close', settle)
      resolve()
    }
    response.on(event, settle).on('close', settle)
  })

/** Waits for the connection's earlier responses. Returns false if there are too many. */
async function awaitEarlierResponses(response: ServerResponse): Promise<boolean> {
  const { socket } = response.req
  const count = (): number => pipelinedCounts.get(socket) ?? 0
  if (count() >= pipelinedRequestsMax) return false
  pipelinedCounts.set(socket, count() + 1)
  await nextEvent(response, 'socket')
  pipelinedCounts.set(socket, count() - 1)
  return true
}

interface StreamOptions {
  readonly endpoint: string
  readonly type: string
  /** Sends the body only when it is complete, with a Content-Length header. */
  readonly isBuffered?: boolean
}

/** Streams the text of `writer`, which runs in time slices and stops if the client leaves. */
export async function streamResponse(
  response: ServerResponse,
  scheduler: Scheduler,
  { endpoint, type, isBuffered = false }: StreamOptions,
  writer: (write: WriteText) => Task,
): Promise<void> {
  if (response.socket === null && !(await awaitEarlierResponses(response)))
    return respond(response, 429, textType, 'too many pipelined requests; wait for the responses\n')
  const { socket } = response.req
  if (isBuffered) {
    const buffers = permitsOf(scheduler, `buffered ${endpoint}`, bufferedResponsesMax)
    await buffers.acquire()
    if (socket.destroyed) return buffers.release()
    response.once('close', () => buffers.release())
  }
  const permits = permitsOf(scheduler, endpoint, computingResponsesMax)
  const client = { remoteAddress: socket.remoteAddress ?? '' }
  const job = {
    name: `HTTP ${endpoint}`,
    client,
    isCancelled: () => socket.destroyed,
    // On an overloaded node, a scan can run for longer than the timeout without any output.
    onSliceStart: () => void response.setTimeout(idleTimeoutMs),
  }
  let chunk = ''
  const steps = writer(text => void (chunk += text))
  const encoded: Buffer[] = []
  const flush = (isLast: boolean): void => {
    encoded.push(Buffer.from(chunk))
    chunk = ''
    if (isBuffered) {
      if (!isLast) return
      const sizeBytes = encoded.reduce((sum, { length }) => sum + length, 0)
      response.setHeader('content-length', sizeBytes)
    }
    if (!response.headersSent) response.writeHead(200, headersFor(type))
    for (const bytes of encoded.splice(0)) response.write(bytes)
  }
  function* writeUntilFull(): Task {
    for (let step = steps.next(); step.done !== true;) {
      if (step.value !== undefined) {
        step = steps.next(yield step.value)
        continue
      }
      if (chunk.length >= chunkLength) {
        flush(false)
        if (response.writableLength >= unsentBytesMax) return
      }
      yield
      step = steps.next()
    }
    flush(true)
    response.end()
  }
  response.setTimeout(idleTimeoutMs)
  try {
    while (!response.writableEnded && !socket.destroyed) {
      if (response.writableNeedDrain) await nextEvent(response, 'drain')
      await permits.run(() => scheduler.enqueue(job, writeUntilFull()))
    }
  } catch (error) {
    if (!(error instanceof JobCancelled)) throw error
  }
}
