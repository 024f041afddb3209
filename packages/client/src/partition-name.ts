/** A topic partition, as assigned to a group member. */
export interface AssignedPartition {
  readonly topic: string
  readonly partition: number
}

/** Returns `topic-partition`, as Kafka writes it. */
export const partitionName = (topic: string, partition: number): string => `${topic}-${partition}`

export const toPartitionName = ({ topic, partition }: AssignedPartition): string =>
  partitionName(topic, partition)
