import { Duplex } from 'node:stream'
import { FrameReader } from '@trimaran/protocol'
import { ClientPort } from '../client-network.ts'
import type { SimNode } from '../node-host.ts'
import type { Owner, World } from '../world.ts'
import type { MirrorCluster } from './cluster.ts'

/** After a loss, the connection is unresponsive for `forMs`, and is then reset. */
export interface RequestFault {
  readonly kind: 'loseRequest' | 'loseResponse' | 'delayRequest' | 'delayResponse'
  readonly forMs: number
}

interface SocketOptions {
  readonly cluster: MirrorCluster
  readonly server: SimNode
  readonly owner: Owner
  readonly onRequest: (frame: Uint8Array) => RequestFault | null
}

/** A command's TCP connection. Its delayed requests still arrive after the command has died. */
export class SimSocket extends Duplex {
  readonly #options: SocketOptions
  readonly #world: World
  readonly #port: ClientPort
  readonly #frames = new FrameReader()
  #sentUs = 0
  #receivedUs = 0
  #isBroken = false

  constructor(options: SocketOptions) {
    super()
    const { cluster, server } = options
    this.#options = options
    this.#world = cluster.world
    this.#port = new ClientPort({
      world: cluster.world,
      network: cluster.network,
      server,
      clientId: 'mirror',
      received: frame => this.#receive(frame),
      closed: () => this.#toClient(() => this.destroy()),
    })
    // A machine that lost power resets the connection only after it has restarted.
    server.whenDown(() => this.#world.after(1_000_000, options.owner, () => this.destroy()))
  }

  override _read(): void {}

  override _write(chunk: Buffer, _encoding: string, done: () => void): void {
    this.#frames.add(Buffer.from(chunk))
    for (let frame; (frame = this.#frames.next()) !== null;) this.#send(Buffer.from(frame))
    done()
  }

  override _destroy(error: Error | null, done: (error: Error | null) => void): void {
    this.#toServer(() => this.#port.close())
    done(error)
  }

  #send(frame: Uint8Array): void {
    if (this.#isBroken) return
    const { kind, forMs = 0 } = this.#options.onRequest(frame) ?? {}
    const untilUs = this.#world.nowUs + forMs * 1000
    if (kind === 'delayRequest') this.#sentUs = Math.max(this.#sentUs, untilUs)
    else this.#receivedUs = Math.max(this.#receivedUs, untilUs)
    if (kind !== 'loseRequest') this.#toServer(() => this.#port.send(frame))
    this.#isBroken = kind === 'loseRequest' || kind === 'loseResponse'
    if (this.#isBroken) this.#toClient(() => this.destroy())
  }

  #receive(frame: Uint8Array): void {
    const bytes = Buffer.concat([Buffer.alloc(4), frame])
    bytes.writeInt32BE(frame.length)
    if (!this.#isBroken) this.#toClient(() => this.destroyed || this.push(bytes))
  }

  #toServer(deliver: () => void): void {
    this.#sentUs = Math.max(this.#sentUs + 1, this.#world.nowUs)
    this.#world.at(this.#sentUs, this.#world.outside, deliver)
  }

  #toClient(deliver: () => void): void {
    this.#receivedUs = Math.max(this.#receivedUs + 1, this.#world.nowUs)
    this.#world.at(this.#receivedUs, this.#options.owner, deliver)
  }
}
