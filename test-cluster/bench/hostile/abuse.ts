import { connect as connectTcp, type Socket } from 'node:net'
import { encodeRequest, type Api, type Encodable, type Struct } from '@trimaran/protocol'
import type { Address, TopicLayout } from '../client.ts'

/** An abuse has a topic of its own, apart from that of the well-behaved client. */
export interface Target {
  readonly addresses: readonly Address[]
  readonly topic: string
  readonly layout: TopicLayout | null
}

/** What the abuser reports for the progress output: how much of its load the cluster carries. */
export type AbuseReport = Readonly<Record<string, number>>

export interface Attack {
  emit(): AbuseReport
  stop(): Promise<void>
}

export type Start = (target: Target) => Promise<Attack>

const tickMs = 10

/**
 * Calls `send` at a steady rate, catching up immediately after a stall. Returns a stop function.
 */
export function paced(perSecond: number, send: (count: number) => void): () => void {
  const startMs = performance.now()
  let sent = 0
  const timer = setInterval(() => {
    const due = Math.floor(((performance.now() - startMs) / 1_000) * perSecond)
    if (due === sent) return
    send(due - sent)
    sent = due
  }, tickMs)
  return () => clearInterval(timer)
}

export const frameOf = <Q extends Struct, R extends Struct>(
  api: Api<Q, R>,
  version: number,
  body: Encodable<Q>,
): Buffer =>
  Buffer.concat(encodeRequest(api, version, { correlationId: 7, clientId: 'hostile' }, body))

export function open(address: Address): Promise<Socket> {
  return new Promise((settle, fail) => {
    const socket = connectTcp({ ...address, noDelay: true })
    socket.once('error', fail)
    socket.once('connect', () => {
      socket.off('error', fail)
      // The broker may close the connection: that is a valid response to an abuse.
      socket.on('error', () => {})
      settle(socket)
    })
  })
}

/** Returns the partitions of each leader, and where it listens. */
export function ledOf({
  layout,
}: Target): readonly { readonly address: Address; readonly partitions: readonly number[] }[] {
  if (layout === null) throw new Error('this scenario requires a topic')
  return [...layout.addresses].flatMap(([nodeId, address]) => {
    const partitions = [...layout.leaders.keys()].filter(at => layout.leaders[at] === nodeId)
    return partitions.length === 0 ? [] : [{ address, partitions }]
  })
}
