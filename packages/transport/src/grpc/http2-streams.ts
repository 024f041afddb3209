/**
 * Finds the HTTP/2 streams of gRPC calls, which grpc-js does not expose. Node publishes each new
 * stream on a diagnostics channel.
 */
import { subscribe, unsubscribe } from 'node:diagnostics_channel'
import type { Http2Session, Http2Stream } from 'node:http2'

/**
 * The HTTP/2 flow control window of each stream and connection. With Node's default of 64 KiB, a
 * message of that size is 3 times slower. It is as large as the largest send window
 * (rpc/send-window.ts), and costs no memory on a link, which reads messages as they arrive.
 */
export const windowBytes = 16 * 1024 * 1024
export const servicePath = '/trimaran.Peer/'
/** Both calls of a link carry the same value under this key of their metadata. */
export const linkIdKey = 'trimaran-link-id'

interface StreamCreatedEvent {
  readonly stream: Http2Stream
  readonly headers: Readonly<Record<string, unknown>>
}

const toStreamKey = (path: unknown, linkId: unknown): string => `${String(path)} ${String(linkId)}`

/**
 * Streams that no server has claimed yet. Null if two streams have the same key and cannot be told
 * apart.
 */
const accepted = new Map<string, Http2Stream | null>()
const dialled = new Map<string, (stream: Http2Stream) => void>()
const enlargedSessions = new WeakSet<Http2Session>()
let subscriberCount = 0

/**
 * Diagnostics channels are process-wide, so all nodes in a process share one subscription. Returns
 * a function that unsubscribes.
 */
export function watchStreams(): () => void {
  if (subscriberCount++ === 0) for (const [name, listener] of channels) subscribe(name, listener)
  return () => {
    if (--subscriberCount === 0)
      for (const [name, listener] of channels) unsubscribe(name, listener)
  }
}

export function acceptedStream(path: string, linkId: string): Http2Stream | null {
  return accepted.get(toStreamKey(path, linkId)) ?? null
}

/**
 * `created` receives each stream on which grpc-js attempts the call, before anything is read from
 * it. Returns a function that cancels the wait.
 */
export function onDialledStream(
  path: string,
  linkId: string,
  created: (stream: Http2Stream) => void,
): () => void {
  const key = toStreamKey(path, linkId)
  dialled.set(key, created)
  return () => dialled.delete(key)
}

function onServerStream(message: unknown): void {
  const { stream, headers } = message as StreamCreatedEvent
  if (!String(headers[':path']).startsWith(servicePath)) return
  const key = toStreamKey(headers[':path'], headers[linkIdKey])
  accepted.set(key, accepted.has(key) ? null : stream)
  // grpc-js calls the handler within this event loop iteration.
  setImmediate(() => accepted.delete(key))
  enlargeWindows(stream.session)
}

function onClientStream(message: unknown): void {
  const { stream, headers } = message as StreamCreatedEvent
  const created = dialled.get(toStreamKey(headers[':path'], headers[linkIdKey]))
  // Wait until grpc-js has added its listeners, which it does after creating the stream.
  if (created !== undefined) queueMicrotask(() => created(stream))
}

/** grpc-js has an option for the windows of a client but none for those of a server. */
function enlargeWindows(session: Http2Session | undefined): void {
  if (session === undefined || enlargedSessions.has(session)) return
  enlargedSessions.add(session)
  session.settings({ initialWindowSize: windowBytes })
  session.setLocalWindowSize(windowBytes)
}

const channels = [
  ['http2.server.stream.created', onServerStream],
  ['http2.client.stream.created', onClientStream],
] as const
