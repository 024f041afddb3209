/** Decides which final values a record that a fault has added may change. */
import type { StoredRecord } from '../../cluster/records/record.ts'
import { keyAsText } from '../../cluster/records/fingerprint.ts'
import type { TestCluster, WaitOptions } from '../../cluster/test-cluster.ts'
import { channelOf } from '../scenario.ts'

/** Invalid as UTF-8, JSON, Protobuf and the schema registry's wire format. */
export const malformedValue: Uint8Array = Uint8Array.of(0xff, 0xfe, 0x7b, 0xff)

/** The other added records have keys of their own. */
const mayBeAdded = ({ bytes }: StoredRecord): boolean => bytes.value?.equals(malformedValue) ?? true

/**
 * An added record has no usable value, so it cannot affect another input key. It may affect a key
 * that no input record has, such as that of a grand total.
 */
export async function keysOfAddedInput(
  cluster: TestCluster,
  options: WaitOptions,
): Promise<(key: unknown) => boolean> {
  const { inputs, outputs } = await channelOf(cluster).call('observe')
  const isAffected = new Map<string, boolean>()
  for (const { name } of inputs) {
    // A repartition topic has the keys of the output, whichever input caused its records.
    if (outputs.some(each => each.name === name) || !cluster.topicNames().includes(name)) continue
    for (const record of await cluster.records(name, options)) {
      const key = keyAsText(record.key)
      isAffected.set(key, isAffected.get(key) === true || mayBeAdded(record))
    }
  }
  return key => isAffected.get(keyAsText(key)) ?? true
}
