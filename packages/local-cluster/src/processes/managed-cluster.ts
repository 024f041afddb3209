import type { NodeStatus } from '@trimaran/server'
import type { LocalNode, ProcessState } from './state.ts'

export interface NodeProcessState {
  readonly state: ProcessState
  readonly pid: number | null
}

/** What can be seen of one node from outside. */
export interface NodeObservation extends NodeProcessState {
  readonly id: number
  readonly port: number
  /** The status is null if the node does not answer. */
  readonly status: NodeStatus | null
  /** Why the node ended by itself; null if it runs, or was stopped or killed. */
  readonly lastWords: string | null
}

export type StatusPath = '/status' | '/status?events'

export type NodeAction = 'kill' | 'stop' | 'pause' | 'resume'

/** A cluster whose nodes the command line can watch, stop and start: processes of `cluster up`, or containers. */
export interface ManagedCluster {
  readonly clusterId: string
  readonly nodes: readonly Pick<LocalNode, 'id' | 'port'>[]
  readonly bootstrapServers: string
  stateOf(id: number): Promise<NodeProcessState>
  observe(path?: StatusPath): Promise<readonly NodeObservation[]>
  /** Resolves when it has happened: a node that is killed or stopped is gone by then. */
  act(action: NodeAction, id: number): Promise<void>
  /** Starts the node, after a clean stop if it runs. Resolves when it serves. */
  restart(id: number): Promise<void>
}
