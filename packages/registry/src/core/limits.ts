/** These limits reject writes. Records that are already in the topic are always loaded. */

/** IDs and versions are signed 32-bit integers in records and in clients. */
export const int32Max = 2 ** 31 - 1
/** A version is one record, which must fit in a batch of Kafka's default size, 1 MiB. */
export const versionBytesMax = 1_000_000
/** Every node holds all versions in memory, and two copies while it reloads the topic. */
export const storedBytesMax = 64_000_000
/** A version takes about 1 KB of memory in the indexes, however small its schema is. */
export const versionCountMax = 100_000
/** Leaves room for a topic name of 249 characters followed by a qualified record name. */
export const subjectBytesMax = 1000
/** Direct and transitive references of one schema. */
export const referenceCountMax = 1000
/** A schema is parsed together with its references, which takes about 30 times their size. */
export const referencedBytesMax = 4_000_000
/** Stored schemas that one request may parse. Other requests wait for these few seconds. */
export const parsedBytesPerRequestMax = 32_000_000
/** Subjects with their own configuration, or their own mode. They need not have any versions. */
export const settingCountMax = 50_000
