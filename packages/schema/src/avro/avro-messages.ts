/** Describes types and values in error messages, at a bounded length. */
import { JsonNumber, type JsonValue } from '../json-text.ts'
import { type AvroType, branchName, isNamed } from './avro-types.ts'

const textLengthMax = 80
const listLengthMax = 8
const pathLengthMax = 16

const truncate = (text: string): string =>
  text.length > textLengthMax ? `${text.slice(0, textLengthMax)}…` : text

export function describeValue(value: JsonValue | undefined): string {
  if (value === undefined) return 'nothing'
  if (value instanceof JsonNumber) return truncate(value.text)
  if (value instanceof Map) return 'an object'
  if (Array.isArray(value)) return 'an array'
  return JSON.stringify(typeof value === 'string' ? truncate(value) : value)
}

export function describeList<T>(items: readonly T[], describe: (item: T) => string): string {
  const shown = items.slice(0, listLengthMax).map(describe).join(', ')
  return items.length > listLengthMax ? `${shown} and ${items.length - listLengthMax} more` : shown
}

export function describeType(type: AvroType): string {
  if (type.kind === 'union') return `[${describeList(type.branches, branchName)}]`
  if ('items' in type) return `${type.kind}<${describeType(type.items)}>`
  return isNamed(type) ? `${type.kind} ${type.fullName}` : type.kind
}

/** A linked list, so that extending a path takes constant time. */
export interface Path {
  readonly parent: Path | null
  /** Includes its punctuation, as in `.city` or `[2]`. */
  readonly segment: string
}

export const rootPath = (type: AvroType): Path => ({
  parent: null,
  segment: isNamed(type) ? type.name : type.kind,
})

export function describePath(path: Path): string {
  const segments: string[] = []
  for (let current: Path | null = path; current !== null; current = current.parent)
    segments.push(truncate(current.segment))
  if (segments.length > pathLengthMax)
    segments.splice(pathLengthMax / 2, segments.length - pathLengthMax, '.…')
  return segments.reverse().join('')
}
