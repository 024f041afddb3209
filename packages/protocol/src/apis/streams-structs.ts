/** Structs shared by the APIs and the stored records of streams groups (KIP-1071). */
import { array, int16, int32, saturatedInt64, string, struct, uint16 } from '../schema.ts'

export const keyValues = array(struct({ key: string, value: string }))

/** The address at which an instance serves interactive queries (`application.server`). */
export const userEndpoint = struct({ host: string, port: uint16 })

/** A task is one partition number of one subtopology. */
export const taskIds = array(struct({ subtopologyId: string, partitions: array(int32) }))

/** The sums of the changelog offsets of each task's state stores. */
export const taskOffsets = array(
  struct({ subtopologyId: string, partition: int32, offset: saturatedInt64 }),
)

/** Changelog or repartition topics, which the broker creates. */
export const internalTopics = array(
  struct({
    name: string,
    /** 0 if the broker derives the count from the source topics. */
    partitions: int32,
    /** 0 selects the broker's default. */
    replicationFactor: int16,
    topicConfigs: keyValues,
  }),
)

export const subtopologies = array(
  struct({
    subtopologyId: string,
    sourceTopics: array(string),
    sourceTopicRegex: array(string),
    stateChangelogTopics: internalTopics,
    repartitionSinkTopics: array(string),
    repartitionSourceTopics: internalTopics,
    /** Topics that need equal partition counts, as indexes into the subtopology's arrays. */
    copartitionGroups: array(
      struct({
        sourceTopics: array(int16),
        sourceTopicRegex: array(int16),
        repartitionSourceTopics: array(int16),
      }),
    ),
  }),
)
