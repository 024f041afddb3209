import { freeBuffer, lendView, markOwned } from '@trimaran/common'
import { expect, test } from 'vitest'
import { decodePart, encodePart } from '../src/rpc/envelope.ts'

test.for([1, 1023, 1024])('a frame is freed once its last part of %i bytes is sent', sizeBytes => {
  const frame = markOwned(Buffer.alloc(900_000, 7))
  const view = lendView(frame.subarray(-sizeBytes))
  freeBuffer(frame)
  const message = encodePart(0, 900_000, [view])
  expect(Buffer.from(decodePart(Buffer.concat(message)).piece)).toEqual(Buffer.alloc(sizeBytes, 7))
  for (const piece of message) freeBuffer(piece)
  expect(frame.length).toBe(0)
})
