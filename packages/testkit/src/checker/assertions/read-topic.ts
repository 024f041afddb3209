import type { StoredRecord } from '../../cluster/records/record.ts'
import type { TestCluster, WaitOptions } from '../../cluster/test-cluster.ts'

export type ReadTopic = (topic: string, options?: WaitOptions) => Promise<StoredRecord[]>

/** By cluster ID, while a spec with schemas runs. */
export const decodingReaders = new Map<string, ReadTopic>()

/** Reads an output topic in the form that expected records describe. */
export const readTopic = (
  cluster: TestCluster,
  ...args: Parameters<ReadTopic>
): Promise<StoredRecord[]> =>
  decodingReaders.get(cluster.clusterId)?.(...args) ?? cluster.records(...args)

/** The records that a decoding reader returned with an error message as their key or value. */
export const undecodable: WeakSet<object> = new WeakSet()
