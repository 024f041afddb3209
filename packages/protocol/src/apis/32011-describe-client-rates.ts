import { api, array, boolean, float64, int16, int32, nullable, string, struct } from '../schema.ts'

/** DescribeClientRates, a private API, returns the recent traffic of one broker's clients. */
export const describeClientRates = api({
  key: 32_011,
  name: 'DescribeClientRates',
  versions: '0',
  flexible: '0+',
  request: {
    /** Null selects all topics. */
    topic: nullable(string),
    /** −1 selects all partitions. Any other value requires a topic. */
    partition: int32,
  },
  response: {
    errorCode: int16,
    /** True if the broker has discarded counts of light clients or partitions, at its limit. */
    hasEvicted: boolean,
    /** True if traffic is omitted because the caller may not describe its topic. */
    hasHiddenTopics: boolean,
    /** One entry for each client and topic, in no particular order. */
    clients: array(
      struct({
        principal: string,
        clientId: string,
        address: string,
        topic: string,
        produceBytesPerSecond: float64,
        produceRecordsPerSecond: float64,
        produceRequestsPerSecond: float64,
        fetchBytesPerSecond: float64,
        fetchRequestsPerSecond: float64,
        /**
         * These count a request only for its first topic, so they can be added up over topics. They
         * are 0 if a partition is selected.
         */
        uniqueProduceRequestsPerSecond: float64,
        uniqueFetchRequestsPerSecond: float64,
        /** The selected partition with the most produced and fetched bytes; −1 if none has any. */
        busiestPartition: int32,
        busiestPartitionBytesPerSecond: float64,
      }),
    ),
  },
})
