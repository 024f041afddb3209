/** Prints the value of a union so that the encoder selects the same branch again. */
import { scalarBranchOf } from './avro-encoder.ts'
import { type AvroType, branchName, type RecordType, type UnionType } from './avro-types.ts'

/** `mapKeys` are the keys of the value, if the branch is a map. */
export function unionToJson(
  union: UnionType,
  branch: AvroType,
  json: string,
  mapKeys: readonly string[],
): string {
  if (!isAmbiguous(union, branch, json, mapKeys)) return json
  const name = branchName(branch)
  const isWrapperAmbiguous = union.branches.some(
    each => each.kind === 'map' || (each.kind === 'record' && each.fieldsByName.has(name)),
  )
  return `{${JSON.stringify(isWrapperAmbiguous ? `@${name}` : name)}:${json}}`
}

const acceptsKeys = (record: RecordType, keys: readonly string[]): boolean =>
  keys.every(key => record.fieldsByName.has(key))

/** Objects are compared only by their keys, so that nested unions do not multiply the work. */
function isAmbiguous(
  union: UnionType,
  branch: AvroType,
  json: string,
  mapKeys: readonly string[],
): boolean {
  if (branch.kind === 'null' || branch.kind === 'array') return false
  const others = union.branches.filter(each => each !== branch && each.kind !== 'null')
  if (branch.kind !== 'map' && branch.kind !== 'record')
    return others.length > 0 && scalarBranchOf(union, json) !== branch
  const keys = branch.kind === 'record' ? branch.fields.map(({ name }) => name) : mapKeys
  if (keys.length === 1 && keys[0]?.startsWith('@')) return true
  // The encoder tries records before maps, and those with fewer fields first.
  const sizeMax = branch.kind === 'map' ? Infinity : keys.length
  return others.some(
    each => each.kind === 'record' && each.fields.length <= sizeMax && acceptsKeys(each, keys),
  )
}
