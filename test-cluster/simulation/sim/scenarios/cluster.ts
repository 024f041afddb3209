import { must, type NodeId, type Prng } from '@trimaran/common'
import type { Image } from '@trimaran/metadata'
import { errorCodes, versionRange } from '@trimaran/protocol'
import type { Api, IncomingResponseOf, OutgoingRequestOf } from '@trimaran/protocol'
import { AccessCluster, admin } from '../access/access-cluster.ts'
import { LivenessError } from '../failure.ts'

const stepMaxMs = 30_000
const requestTimeoutMs = 2_000
const retryMs = 50

/** One of the clusters of a scenario, which sends its requests as a super user. */
export class ScenarioCluster extends AccessCluster {
  readonly name: string
  readonly random: Prng
  protected lastImage: Image | undefined

  constructor(name: string, options: ConstructorParameters<typeof AccessCluster>[0]) {
    super(options)
    this.name = name
    this.random = options.streams.clients
  }

  /** The newest metadata of any running node, or the last that was seen. */
  get image(): Image {
    const images = this.nodes.flatMap(({ node }) => node?.image ?? [])
    this.lastImage = images.toSorted((a, b) => b.endOffset - a.endOffset)[0] ?? this.lastImage
    return must(this.lastImage, 'the cluster has started')
  }

  /** Returns undefined if there is no response. The default version is the latest. */
  async request<A extends Api>(
    to: NodeId | 'any',
    api: A,
    body: OutgoingRequestOf<A>,
    { version = versionRange(api.versions as never).max, timeoutMs = requestTimeoutMs } = {},
  ): Promise<IncomingResponseOf<A> | undefined> {
    const node = to === 'any' ? this.random.pick(this.nodes) : this.nodes[to - 1]
    if (node === undefined) return undefined
    const connection = this.connect(node, admin)
    const { world } = this
    const cancel = world.after(timeoutMs * 1000, world.outside, () => connection.serverDied())
    const exchange = await this.exchange(connection, api, version, body)
    cancel()
    node.clients.delete(connection)
    return exchange?.response
  }

  /** Waits until `findProblem` returns null. */
  async waitFor(
    phase: string,
    findProblem: () => string | null | Promise<string | null>,
  ): Promise<void> {
    const deadlineMs = this.world.nowMs + stepMaxMs
    for (let problem = await findProblem(); problem !== null; problem = await findProblem()) {
      if (this.world.nowMs > deadlineMs) {
        const causes = new Set(this.describeFailures().map(each => `\n  ${each}`))
        throw new LivenessError(
          `${phase} timed out in ${this.name}: ${problem}${[...causes].join('')}`,
        )
      }
      await this.pause(retryMs)
    }
  }

  /** Repeats a request until it succeeds. */
  async retry<T extends { readonly errorCode: number; readonly errorMessage?: string | null }>(
    phase: string,
    send: () => Promise<T | undefined>,
  ): Promise<T> {
    let result: T | undefined
    await this.waitFor(phase, async () => {
      result = await send()
      if (result?.errorCode === errorCodes.NONE) return null
      return result ? `error ${result.errorCode} ${result.errorMessage ?? ''}` : 'no response'
    })
    return must(result, 'the request has succeeded')
  }

  /** Returns the failures that may explain a timeout. */
  protected describeFailures(): string[] {
    return []
  }
}
