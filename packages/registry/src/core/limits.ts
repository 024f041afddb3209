/** These limits reject writes. Records that are already in the topic are always loaded. */

/** IDs and versions are signed 32-bit integers in records and in clients. */
export const int32Max = 2 ** 31 - 1
/**
 * The maximum size of a schema version. It is stored as one record, which must fit in a batch of
 * Kafka's default maximum size, 1 MiB.
 */
export const versionBytesMax = 1_000_000
/**
 * The total size of all versions. Every node holds them in memory, and holds two copies while it
 * reloads the topic.
 */
export const storedBytesMax = 64_000_000
/**
 * The number of versions. Each takes about 1 KB of memory in the indexes, however small its schema.
 */
export const versionCountMax = 100_000
/**
 * The longest subject. It fits a topic name of 249 characters followed by a qualified record name.
 */
export const subjectBytesMax = 1000
/** The number of direct and transitive references of one schema. */
export const referenceCountMax = 1000
/**
 * The total size of a schema's references. They are parsed with it, which takes about 30 times
 * their size in memory.
 */
export const referencedBytesMax = 4_000_000
/**
 * The total size of the stored schemas that one request may parse. Parsing this much takes a few
 * seconds, and blocks other requests.
 */
export const parsedBytesPerRequestMax = 32_000_000
/**
 * The number of subjects with their own configuration, and likewise with their own mode. This needs
 * its own limit, because such subjects need not have any versions.
 */
export const settingCountMax = 50_000
/**
 * The number of permanently deleted IDs whose GUID is kept, at about 100 bytes each. Beyond it, any
 * free ID below the highest one counts as previously used.
 */
export const deletedIdCountMax = 100_000
