import type { KafkaConnection } from 'trimaran/client'
import type { Settings } from '../../../support/cli-cluster.ts'
import type { Address } from '../client.ts'

/** What a node needs beyond the defaults, and how its clients authenticate. */
interface Setup {
  readonly settings: Settings
  readonly security?: Address['security']
}

export interface ItemNode {
  readonly address: Address
  readonly admin: KafkaConnection
}

/** Stalls are measured only while `work` runs, which leaves out a round's preparation. */
export type Measure = (work: () => Promise<void>) => Promise<void>

/** Work that would stall the event loop if a node did it in one step. */
export interface Item {
  readonly title: string
  /** May write files to `directory`. */
  setUp?(directory: string): Promise<Setup>
  /** Fills a new node, and returns a function that runs one round. */
  prepare(node: ItemNode): Promise<(round: number, measure: Measure) => Promise<void>>
}
