/** Faults that change stored objects, unlike those of `tiering/`, which affect only requests. */
import type { TierCluster } from './cluster.ts'

/** Deletes an object, or truncates it or flips one of its bits. */
export function destroyObject(cluster: TierCluster, key: string, how: 'lose' | 'corrupt'): void {
  const { bucket, env, random } = cluster
  const bytes = bucket.objects.get(key)
  if (bytes === undefined) return
  cluster.note(`${how} ${key}`)
  bucket.isCorrupt = true
  env.count(how === 'lose' ? 'objectsLost' : 'objectsCorrupted')
  if (how === 'lose') return void bucket.objects.delete(key)
  const at = random.between(0, bytes.length - 1)
  const corrupt = random.chance(1, 3) ? bytes.slice(0, at) : bytes.with(at, (bytes[at] ?? 0) ^ 1)
  env.stored.markCorrupt(corrupt, bytes.subarray(at))
  bucket.objects.set(key, corrupt)
}

const objectKinds = {
  chunks: /\/segments\/.*\.chunk$/,
  'indexes and producer snapshots': /\/segments\/.*\.(index|snapshot)$/,
  'manifests and pages': /\/(manifests|pages)\//,
  backups: /\/backups\//,
  'all data': /\/(topics|backups)\//,
  'the whole bucket': /./,
}
export type ObjectKind = keyof typeof objectKinds

/** Destroys all objects of a kind, or about a third of them. */
export function destroyObjects(cluster: TierCluster, kind: ObjectKind): void {
  const { bucket, random } = cluster
  const isEmptied = kind === 'the whole bucket'
  const how = isEmptied || random.chance(1, 2) ? 'lose' : 'corrupt'
  const oneIn = isEmptied ? 1 : random.pick([1, 3])
  cluster.note(`fault: ${how} ${kind}, one in ${oneIn}`)
  for (const key of bucket.objects.keys())
    if (objectKinds[kind].test(key) && random.chance(1, oneIn)) destroyObject(cluster, key, how)
}
