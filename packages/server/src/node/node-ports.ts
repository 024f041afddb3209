import type { Inspection, ReadEvents } from '@trimaran/broker'
import type { EmitEvent, Hashing, Threads } from '@trimaran/common'
import type { AclIndexer } from '@trimaran/metadata'
import type { ClusterNodeOptions } from './node-options.ts'

/** The dependencies that a node injects into its components. */
export type NodePorts = Pick<
  ClusterNodeOptions,
  'clock' | 'random' | 'logEvent' | 'logLevels' | 'checkStores'
> & {
  readonly hashing: Hashing
  readonly threads: Threads
  readonly emit: EmitEvent
  readonly readEvents: ReadEvents
  readonly inspection: Inspection
  readonly aclIndexer: AclIndexer | null
}
