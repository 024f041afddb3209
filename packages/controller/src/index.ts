export type { ControllerConfig } from './cluster.ts'
export { Controller, type MetadataLog } from './controller.ts'

export { electLeader } from './partitions/partition-state-machine.ts'
export { topicNameError } from './topics/topic-names.ts'
