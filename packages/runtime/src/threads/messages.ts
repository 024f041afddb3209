/**
 * A message between the pool and a worker. It carries several jobs, with all their bytes in one
 * buffer.
 */
import type { Worker } from 'node:worker_threads'
import { type JobPayload, markTransferable, totalLength, transferList } from '@trimaran/common'

export interface Message<T> {
  readonly payloads: readonly { readonly data: T; readonly sizes: readonly number[] }[]
  readonly buffer: ArrayBuffer
}

export interface JobRequest {
  readonly name: string
  readonly input: unknown
}

/** Null if the job threw. */
export type JobResult = { readonly output: unknown; readonly elapsedMs: number } | null

/** The first message that a worker sends. */
export const readyMessage = 'ready'

export const payloadSizeOf = ({ bytes }: JobPayload<unknown>): number => totalLength(bytes)

/**
 * Copies the bytes once and transfers the copy. Cloning a view would copy its entire underlying
 * buffer.
 */
export function postPayloads<T>(
  port: Pick<Worker, 'postMessage'>,
  payloads: readonly JobPayload<T>[],
): void {
  const joined = Buffer.allocUnsafeSlow(
    payloads.reduce((sum, each) => sum + payloadSizeOf(each), 0),
  )
  let position = 0
  for (const { bytes } of payloads) {
    for (const part of bytes) {
      joined.set(part, position)
      position += part.length
    }
  }
  const message: Message<T> = {
    payloads: payloads.map(({ data, bytes }) => ({ data, sizes: bytes.map(part => part.length) })),
    buffer: joined.buffer,
  }
  port.postMessage(message, transferList(markTransferable(joined)))
}

export function unpackPayloads<T>({ payloads, buffer }: Message<T>): JobPayload<T>[] {
  let position = 0
  const take = (size: number): Uint8Array => {
    position += size
    return new Uint8Array(buffer, position - size, size)
  }
  return payloads.map(({ data, sizes }) => ({ data, bytes: sizes.map(take) }))
}
