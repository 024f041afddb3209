/** With the maximum of 100,000 ACLs, a change copies a shard of about 400 entries. */
const shardCount = 256
/** Covers every topic name, and bounds the cost of a lookup with a client's long name. */
const hashedLengthMax = 256

function shardOf(key: string): number {
  let hash = 0
  const length = Math.min(key.length, hashedLengthMax)
  for (let index = 0; index < length; index++)
    hash = Math.imul(hash ^ key.charCodeAt(index), 0x9e3779b1) ^ (hash >>> 15)
  return (hash >>> 16) % shardCount
}

/** A copy-on-write map. A copy shares each shard with its base until it changes that shard. */
export class ShardedMap<Value> {
  readonly #shards: (Map<string, Value> | undefined)[]
  readonly #ownedShards = new Set<number>()

  /** `base` must not be modified afterwards. */
  constructor(base?: ShardedMap<Value>) {
    this.#shards = base === undefined ? Array.from({ length: shardCount }) : base.#shards.slice()
  }

  get(key: string): Value | undefined {
    return this.#shards[shardOf(key)]?.get(key)
  }

  set(key: string, value: Value): void {
    this.#writableShard(key).set(key, value)
  }

  delete(key: string): void {
    this.#writableShard(key).delete(key)
  }

  #writableShard(key: string): Map<string, Value> {
    const index = shardOf(key)
    if (!this.#ownedShards.has(index)) {
      this.#shards[index] = new Map(this.#shards[index])
      this.#ownedShards.add(index)
    }
    return this.#shards[index] as Map<string, Value>
  }
}
