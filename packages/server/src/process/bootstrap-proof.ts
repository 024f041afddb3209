/**
 * Keeps a new node from bootstrapping a quorum if its configuration does not prove that it is the
 * first node. A wrong guess would create a second cluster that acknowledges writes.
 */
import { randomUUID } from 'node:crypto'
import { connect, createServer, isIP } from 'node:net'
import { setTimeout as sleep } from 'node:timers/promises'
import type { HostPort, LogEvent } from '@trimaran/common'
import type { ServerConfig } from '@trimaran/config/server-config'
import { storedDiscoveryState } from '@trimaran/config/zookeeper'
import { type BindAddress, resolveAddresses, resolveBindHosts } from '@trimaran/runtime/addresses'
import { listen } from '../http/listen.ts'

const probeTimeoutMs = 2_000
const retryIntervalMs = 1_000
const reportEveryMs = 30_000
/**
 * A load balancer in front of two new nodes sends all of this many connections to the node that
 * opened them in 1 of 65,536 attempts.
 */
const probesPerAddress = 16

interface StartupWaitPorts {
  readonly logEvent: LogEvent
  /** Sets what /readyz says that the node waits for, or clears it with null. */
  readonly reportWait: (reason: string | null) => void
}

/** Returns at once for a node that has been in a cluster. It writes nothing to disk. */
export async function waitForBootstrapProof(
  config: ServerConfig,
  { logEvent, reportWait }: StartupWaitPorts,
): Promise<void> {
  const doubt = config.bootstrapDoubt
  if (doubt === undefined || !storedDiscoveryState(config).isNew) return
  let reportAtMs = 0
  for (;;) {
    const problem = doubt.address && (await probeOwnAddress(doubt.address, config.nodeListener))
    if (doubt.address !== null && problem === null) return reportWait(null)
    const reason = [doubt.reason, problem, doubt.remedy].filter(each => each !== null).join(' ')
    reportWait(reason)
    if (performance.now() >= reportAtMs) {
      reportAtMs = performance.now() + reportEveryMs
      logEvent('warn', 'new node is waiting, and does not bootstrap a cluster', { reason })
    }
    await sleep(retryIntervalMs)
  }
}

/**
 * Returns null if connections to `address` reach this process, and otherwise a sentence that says
 * what happens to them. Comparing IP addresses would not recognize a published container port.
 */
export async function probeOwnAddress(
  { host, port }: HostPort,
  listener: BindAddress,
): Promise<string | null> {
  const resolved = await resolveAddresses(host)
  const family = isIP(resolved[0] ?? '')
  if (family === 0) return `The name ${host} does not resolve.`
  // A name can stand for several nodes. The other IP family lists the same ones, and may be
  // unroutable.
  const addresses = resolved.filter(each => isIP(each) === family)
  const token = randomUUID()
  const server = createServer(socket => {
    socket.on('error', () => socket.destroy()).end(token, () => socket.destroy())
  })
  const [bindHost = ''] = await resolveBindHosts(listener)
  await listen(server, 'the controller listener', bindHost, listener)
  try {
    for (const address of addresses) {
      for (let count = 0; count < probesPerAddress; count++) {
        const problem = await expectToken({ host: address, port }, token)
        if (problem !== null) return `A connection to ${address} ${problem}.`
      }
    }
    return null
  } finally {
    await new Promise(resolve => server.close(resolve))
  }
}

/** Sends nothing, so that another node at this address logs no invalid request. */
function expectToken(address: HostPort, token: string): Promise<string | null> {
  return new Promise(resolve => {
    let [received, problem] = ['', 'timed out']
    const socket = connect(address).setEncoding('latin1')
    const timer = setTimeout(() => socket.destroy(), probeTimeoutMs)
    socket.on('connect', () => (problem = 'reached another process'))
    socket.on('error', error => (problem = `failed (${error.message})`))
    socket.on('data', (text: string) => {
      received += text
      if (received.length >= token.length) socket.destroy()
    })
    socket.on('close', () => {
      clearTimeout(timer)
      resolve(received === token ? null : problem)
    })
  })
}
