import type { Socket } from 'node:net'
import { ledOf, open, type Start } from './abuse.ts'
import { fetchFrame } from './fetch-frame.ts'

const connectionsPerBroker = 8
const fetchMaxBytes = 50 * 1024 * 1024
/** A consumer stops reading after this many bytes, with most of the response still unread. */
const readBytes = 64 * 1024

/**
 * Runs consumers that stop reading in the middle of a response, and reconnect when the broker drops
 * them.
 */
export const stopsReading: Start = async target => {
  const sockets = new Set<Socket>()
  let begun = 0
  let closed = 0
  let isOver = false
  for (const { address, partitions } of ledOf(target)) {
    const request = fetchFrame(target.topic, partitions, fetchMaxBytes)
    const begin = async (): Promise<void> => {
      const socket = await open(address)
      sockets.add(socket)
      let read = 0
      socket.on('data', chunk => {
        if (read === 0) begun++
        read += chunk.length
        if (read >= readBytes) socket.pause()
      })
      socket.once('close', () => {
        sockets.delete(socket)
        if (isOver) return
        closed++
        begin().catch(() => null)
      })
      socket.write(request)
    }
    for (let at = 0; at < connectionsPerBroker; at++) await begin()
  }
  return {
    emit: () => ({ begun, closed }),
    async stop() {
      isOver = true
      for (const socket of sockets) socket.resetAndDestroy()
    },
  }
}
