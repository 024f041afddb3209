import { EventEmitter } from 'node:events'
import { expect, test, vi } from 'vitest'
import { ConnectionTable } from '../src/http/connection-table.ts'

test.for([
  [false, [false, true]],
  [true, [true, false]],
])('a pending response is evicted only if its client has sent FIN (%s)', ([hasEnded, evicted]) => {
  const table = new ConnectionTable(1)
  const sockets = [hasEnded, false].map(readableEnded =>
    Object.assign(new EventEmitter(), { readableEnded, destroy: vi.fn<() => void>() }),
  )
  table.add(sockets[0])
  table.touch(sockets[0], new EventEmitter())
  table.add(sockets[1])
  expect(sockets.map(({ destroy }) => destroy.mock.calls.length > 0)).toEqual(evicted)
})
