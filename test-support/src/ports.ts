/** Allocates TCP ports for tests that start servers in other processes or restart them. */
import { randomInt } from 'node:crypto'
import { createServer, type Server } from 'node:net'

const rangeSize = 50
/**
 * `cluster up --port N` listens on consecutive ports from N, N + 1000 and N + 2000.
 * kafka-server-start.sh puts the node listener of a ZooKeeper-style configuration at N + 3300.
 */
const offsets = [0, 1000, 2000, 3300]
/**
 * Stays below the ephemeral range, where an outgoing connection could take a port before the
 * server binds it. The gap is for the fixed ports of the backup procedure.
 */
const isUsable = (port: number): boolean =>
  (port >= 12_500 && port < 18_000) || (port >= 18_500 && port < 32_000)
/** The stored clusters of earlier releases listen on fixed ports in these ranges. */
const reserved = [13_750, 15_650, 23_050, 25_150].flatMap(first => [
  first,
  first + 1000,
  first + 2000,
])
const candidates = Array.from({ length: 32_000 / rangeSize }, (_, at) => at * rangeSize).filter(
  first => offsets.every(offset => isUsable(first + offset) && !reserved.includes(first + offset)),
)

const heldLocks: (Server | null)[] = []

/**
 * Reserves ports until the test file or process ends, and returns the first one, N. The caller may
 * use N to N + 48, and the same ranges at N + 1000, N + 2000 and N + 3300.
 */
export async function allocatePorts(): Promise<number> {
  // A random start makes it unlikely that clients left over from one test reach the next one.
  const start = randomInt(candidates.length)
  for (const first of [...candidates.slice(start), ...candidates.slice(0, start)]) {
    if (await tryReserve(offsets.map(offset => first + offset))) return first
  }
  throw new Error('no port range is free; stop leftover test processes')
}

/** A worker that runs many test files would otherwise reserve every range. */
export function releasePorts(): void {
  for (const lock of heldLocks.splice(0)) lock?.close()
}

/**
 * A socket on the last port of a range is its lock. It excludes parallel workers and other
 * checkouts, and the operating system releases it even if this process is killed.
 */
async function tryReserve(ranges: readonly number[]): Promise<boolean> {
  const locks = await Promise.all(ranges.map(first => tryListen(first + rangeSize - 1)))
  // Probe only while holding every lock: a probe could make the owner's own bind fail.
  if (!locks.includes(null) && (await areFree(ranges))) {
    heldLocks.push(...locks)
    return true
  }
  for (const lock of locks) lock?.close()
  return false
}

async function areFree(ranges: readonly number[]): Promise<boolean> {
  for (const first of ranges) {
    for (let port = first; port < first + rangeSize - 1; port++) {
      const probe = await tryListen(port)
      if (probe === null) return false
      await new Promise(resolve => probe.close(resolve))
    }
  }
  return true
}

function tryListen(port: number): Promise<Server | null> {
  return new Promise((resolve, reject) => {
    const server = createServer(socket => socket.destroy())
    server.once('error', (error: NodeJS.ErrnoException) => {
      if (error.code === 'EADDRINUSE') resolve(null)
      else reject(error)
    })
    server.listen({ host: '127.0.0.1', port, exclusive: true }, () => resolve(server.unref()))
  })
}
