import type { NodeStatus } from '@trimaran/server'
import type { LocalNode, ProcessState } from './state.ts'

export interface NodeProcessState {
  readonly state: ProcessState
  readonly pid: number | null
}

/** The externally observable state of one node. */
export interface NodeObservation extends NodeProcessState {
  readonly id: number
  readonly port: number
  /** Null if the node did not respond. */
  readonly status: NodeStatus | null
  /** The fatal error that terminated the node. Null if it is running, or was stopped or killed. */
  readonly fatalError: string | null
}

export type StatusPath = '/status' | '/status?events'

export type NodeAction = 'kill' | 'stop' | 'pause' | 'resume'

/** A cluster that the CLI can monitor and control: the processes of `cluster up`, or containers. */
export interface ManagedCluster {
  readonly clusterId: string
  readonly nodes: readonly Pick<LocalNode, 'id' | 'port'>[]
  readonly bootstrapServers: string
  /** The arguments with which a client command connects to this cluster, with its credentials. */
  readonly connectionArgs: readonly string[]
  stateOf(id: number): Promise<NodeProcessState>
  observe(path?: StatusPath): Promise<readonly NodeObservation[]>
  /** Resolves when the action has taken effect, for example when a killed node has exited. */
  applyAction(action: NodeAction, id: number): Promise<void>
  /** Starts the node, stopping it gracefully first if it is running. Resolves when it is ready. */
  restart(id: number): Promise<void>
}
