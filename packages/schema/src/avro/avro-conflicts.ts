/** Explains why a reader's type cannot read a writer's, in terms of the new and the old schema. */
import type { Incompatibility } from '../format.ts'
import { describeList, describeType, describeValue } from './avro-messages.ts'
import { type AvroType, type Field, isNamed, relativeName } from './avro-types.ts'

export type Conflict =
  | { readonly kind: 'type'; readonly reader: AvroType; readonly writer: AvroType }
  | { readonly kind: 'size'; readonly reader: number; readonly writer: number }
  | { readonly kind: 'symbols'; readonly missing: readonly string[] }
  | { readonly kind: 'default'; readonly field: Field }
  | { readonly kind: 'aliases'; readonly field: Field; readonly matches: readonly Field[] }

type Explanation = Omit<Incompatibility, 'path'>

const sides = (isBackward: boolean): readonly [reader: string, writer: string] =>
  isBackward ? ['the new schema', 'the old schema'] : ['the old schema', 'the new schema']

export function explainConflict(conflict: Conflict, isBackward: boolean): Explanation {
  const [reading, writing] = sides(isBackward)
  switch (conflict.kind) {
    case 'type':
      return explainTypes(conflict.reader, conflict.writer, isBackward)
    case 'size':
      return {
        problem:
          `the fixed size is ${conflict.reader} in ${reading} ` +
          `but ${conflict.writer} in ${writing}`,
        fix: `keep the size ${isBackward ? conflict.writer : conflict.reader}`,
      }
    case 'symbols': {
      const symbols = describeList(conflict.missing, describeValue)
      return {
        problem:
          `the enum in ${reading} ` +
          `has no default and lacks ${symbols}, which ${writing} can write`,
        fix: isBackward
          ? `keep ${symbols}, or give the enum a default`
          : `remove ${symbols}, or first register a version that gives the enum a default`,
      }
    }
    case 'default':
      return explainMissingDefault(conflict.field, isBackward)
    case 'aliases': {
      const names = describeList(conflict.matches, field => describeValue(field.name))
      return {
        problem:
          `through its aliases, the field in ${reading} ` +
          `matches several in ${writing}: ${names}`,
        fix: isBackward
          ? 'remove aliases until only one field matches'
          : 'keep only one of these fields',
      }
    }
  }
}

function explainMissingDefault({ name, type }: Field, isBackward: boolean): Explanation {
  if (!isBackward)
    return {
      problem: `the new schema removes the field "${name}", which has no default in the old schema`,
      fix: 'keep the field, or first register a version that gives it a default',
    }
  const isNullable = type.kind === 'union' && type.branches.some(branch => branch.kind === 'null')
  const fix = isNullable ? 'add "default": null to the field' : 'give the field a default'
  return {
    problem: `the new schema adds the field "${name}" without a default`,
    fix: `${fix}, or list its old name in "aliases" if it was renamed`,
  }
}

function explainTypes(reader: AvroType, writer: AvroType, isBackward: boolean): Explanation {
  const [reading, writing] = sides(isBackward)
  const [read, written] = [describeType(reader), describeType(writer)]
  const problem = `${read} in ${reading} cannot read ${written}, which ${writing} can write`
  if (isNamed(reader) && isNamed(writer) && reader.kind === writer.kind) {
    const alias = relativeName(writer, reader.namespace)
    const fix = isBackward
      ? `keep the name ${writer.name}, or add "${alias}" to the type's "aliases"`
      : `keep the name ${reader.name}`
    return { problem, fix }
  }
  if (!isBackward)
    return { problem, fix: `keep the type ${read}, and use a new field for ${written}` }
  if (reader.kind === 'union') return { problem, fix: `add ${written} to the union` }
  return { problem, fix: `keep the old type, or use a union that includes ${written}` }
}
