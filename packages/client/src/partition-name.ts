import { partitionName, type AssignedPartition } from './group-member.ts'

export const nameOf = ({ topic, partition }: AssignedPartition): string =>
  partitionName(topic, partition)
