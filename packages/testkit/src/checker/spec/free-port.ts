/** Reserves a port for an application that binds it later, and again after each restart. */
import { randomInt } from 'node:crypto'
import { createServer, type Server } from 'node:net'
import { CliError } from '@trimaran/common/tool'

/**
 * Below the ephemeral ranges of Linux, macOS and Windows, from which an outgoing connection could
 * take the port while the application is down.
 */
const ports = { first: 10_300, pairs: 1000 }

export interface ReservedPort {
  readonly port: number
  release(): void
}

function tryListen(port: number): Promise<Server | null> {
  return new Promise((resolve, reject) => {
    const server = createServer(socket => socket.destroy())
    server.once('error', (error: NodeJS.ErrnoException) => {
      // Windows reports EACCES for the ranges that Hyper-V reserves.
      if (error.code === 'EADDRINUSE' || error.code === 'EACCES') resolve(null)
      else reject(error)
    })
    server.listen({ host: '127.0.0.1', port }, () => resolve(server.unref()))
  })
}

/** A socket on a second port is the lock that excludes other runs, and ends with this process. */
export async function reservePort(): Promise<ReservedPort> {
  const start = randomInt(ports.pairs)
  for (let step = 0; step < ports.pairs; step++) {
    const port = ports.first + ((start + step) % ports.pairs)
    const lock = await tryListen(port + ports.pairs)
    if (lock === null) continue
    const probe = await tryListen(port)
    if (probe !== null) {
      await new Promise(resolve => probe.close(resolve))
      return { port, release: () => void lock.close() }
    }
    lock.close()
  }
  throw new CliError(`No port is free from ${ports.first} to ${ports.first + ports.pairs - 1}.`)
}
