import type { Inspection, ReadEvents } from '@trimaran/broker'
import { type EmitEvent, type Hashing, inlineThreads, type Threads } from '@trimaran/common'
import { type AclIndexer, createAclIndexer } from '@trimaran/metadata'
import { createHashing } from '@trimaran/runtime/hashing'
import type { Journal } from '../journal/journal.ts'
import type { FailStop } from './fail-stop.ts'
import type { ClusterNodeOptions } from './node-options.ts'

/** The dependencies that a node injects into its components. */
export type NodePorts = Pick<
  ClusterNodeOptions,
  'clock' | 'random' | 'logEvent' | 'logLevels' | 'checkStores' | 'schemaRegistry'
> & {
  readonly hashing: Hashing
  readonly threads: Threads
  readonly emit: EmitEvent
  readonly readEvents: ReadEvents
  readonly inspection: Inspection
  readonly aclIndexer: AclIndexer | null
}

export function createNodePorts(
  { config, random, threads, checkStores, schemaRegistry, logLevels }: ClusterNodeOptions,
  failStop: FailStop,
  journal: Journal,
  inspection: Inspection,
): NodePorts {
  const { clock, logEvent, emit } = failStop
  return {
    clock,
    random,
    hashing: createHashing(random),
    threads: failStop.threads(threads ?? inlineThreads),
    logEvent,
    logLevels,
    emit,
    readEvents: query => journal.read(query),
    checkStores,
    schemaRegistry,
    aclIndexer: createAclIndexer(config.properties),
    inspection,
  }
}
