/** Asks a running node whether its links are secured, with the first step of the handshake. */
import { randomBytes } from 'node:crypto'
import { connect } from 'node:net'
import type { HostPort } from '@trimaran/common'
import { securedPreface } from '@trimaran/protocol'
import type { LinkAuthMethod } from './auth-methods.ts'
import { encodeFrame, handshakeVersion, messages, readMessage } from './messages.ts'

/** Enough for a lookup and two round trips between regions. Startup waits this long at most. */
const timeoutMs = 2_000

/** Returns false if the node is secured or does not respond. */
export async function hasOpenLinks(
  { host, port }: HostPort,
  methods: readonly LinkAuthMethod[],
): Promise<boolean> {
  const socket = connect({ host, port }).on('error', () => {})
  const timer = setTimeout(() => socket.destroy(), timeoutMs)
  const offer = encodeFrame(messages.offer, {
    nonce: randomBytes(32),
    methods: methods.map(({ name }) => name),
    clusterId: '',
    nodeId: -1,
    toNodeId: -1,
    version: handshakeVersion,
  })
  socket.write(Buffer.concat([Buffer.from(securedPreface), offer]))
  try {
    const { message } = await readMessage(socket, messages.choice)
    return message.method === '' && message.authError === ''
  } catch {
    // A node that is down is no reason not to start. Its links are checked when it is dialed.
    return false
  } finally {
    clearTimeout(timer)
    socket.destroy()
  }
}
