/**
 * Compares messages by name and fields by number. The results match Confluent's registry even where
 * it allows an unsafe change, such as renumbering a field, so that a schema tested against this
 * registry behaves the same on that one.
 */
import {
  type DescField,
  type DescFile,
  type DescMessage,
  type DescOneof,
  ScalarType,
} from '@bufbuild/protobuf'
import {
  FieldDescriptorProto_Label as Label,
  FieldDescriptorProto_Type as FieldType,
} from '@bufbuild/protobuf/wkt'
import type { CompatibilityOptions, Incompatibility } from '../format.ts'
import { LimitCounter } from '../limit-counter.ts'
import { findField } from './fields.ts'

/** Bounds the size of a response. */
const incompatibilitiesMax = 100
/**
 * Limits the work of one check. It is not linear in the schema size, because a message can be
 * compared with one of the same name in each imported package.
 */
const stepsMax = 1_000_000

/** Types in the same group have the same encoding. Enums belong to the first. */
const scalarGroups = [
  ['int32', 'int64', 'uint32', 'uint64', 'bool'],
  ['sint32', 'sint64'],
  ['string', 'bytes'],
  ['fixed32', 'sfixed32'],
  ['fixed64', 'sfixed64'],
]
const encodingOfScalar = new Map(scalarGroups.flatMap(group => group.map(name => [name, group[0]])))

const scalarName = (type: ScalarType): string => ScalarType[type].toLowerCase()
const scalarEncoding = (type: ScalarType): string =>
  encodingOfScalar.get(scalarName(type)) ?? scalarName(type)

function typeName(field: DescField): string {
  const named = field.message ?? field.enum
  const value = named?.typeName ?? scalarName(field.scalar as ScalarType)
  if (field.fieldKind === 'map') return `map<${scalarName(field.mapKey)}, ${value}>`
  return field.proto.type === FieldType.GROUP ? `group ${value}` : value
}

/** Equal for fields whose types are interchangeable. The package of a message is ignored. */
function encodingOf(field: DescField): string {
  const value = field.message
    ? `message ${pathOf(field.message)}`
    : scalarEncoding(field.scalar ?? ScalarType.INT32)
  if (field.fieldKind === 'map') return `map ${scalarEncoding(field.mapKey)} ${value}`
  return field.proto.type === FieldType.GROUP ? `group ${value}` : value
}

/** The label as it is written in the source, if there is one. */
function labelOf({ proto, oneof, parent }: DescField): string | null {
  if (proto.label !== Label.OPTIONAL) return Label[proto.label].toLowerCase()
  const isExplicit = parent.file.proto.syntax === 'proto3' ? proto.proto3Optional : !oneof
  return isExplicit ? 'optional' : null
}

function pathOf({ typeName: name, file }: DescMessage, member?: { name: string }): string {
  const path = file.proto.package === '' ? name : name.slice(file.proto.package.length + 1)
  return member === undefined ? path : `${path}.${member.name}`
}

/**
 * Returns the fields of the writer's oneof that the reader's oneof lacks. Removing a whole oneof is
 * allowed. If the reader has no oneof of this name but keeps some of the fields, the oneof may have
 * been renamed, so the removed fields are still returned.
 */
function missingCases(
  { fields }: DescOneof,
  reader: DescMessage,
  readerOneof: DescOneof | undefined,
): DescField[] {
  if (readerOneof !== undefined)
    return fields.filter(field => findField(reader, field.number)?.oneof !== readerOneof)
  const removed = fields.filter(field => findField(reader, field.number) === undefined)
  return removed.length < fields.length ? removed : []
}

export const findIncompatibilities = (
  current: DescFile,
  old: DescFile,
  { direction }: CompatibilityOptions,
): Incompatibility[] => new Comparison(direction === 'backward').run(current, old)

class Comparison {
  readonly #isBackward: boolean
  readonly #found: Incompatibility[] = []
  readonly #queue: [current: DescMessage, old: DescMessage][] = []
  /** Each pair is compared once, so recursive types terminate. */
  readonly #oldVersions = new Map<DescMessage, Set<DescMessage>>()
  readonly #steps = new LimitCounter(
    stepsMax,
    `comparing the schemas takes more than ${stepsMax} steps`,
  )

  constructor(isBackward: boolean) {
    this.#isBackward = isBackward
  }

  run(current: DescFile, old: DescFile): Incompatibility[] {
    const [now, before] = [current.proto.package, old.proto.package]
    if (now !== before) {
      const problem = `the package is "${now}" in the new schema but "${before}" in the old schema`
      const fix = before === '' ? 'remove the package' : `keep the package ${before}`
      return [{ path: 'package', problem, fix }]
    }
    this.#matchMessages(current.messages, old.messages)
    for (const [message, oldMessage] of this.#queue) this.#compareMessages(message, oldMessage)
    return this.#found
  }

  #enqueue(current: DescMessage, old: DescMessage): void {
    const versions = this.#oldVersions.get(current) ?? new Set()
    if (versions.has(old)) return
    this.#oldVersions.set(current, versions.add(old))
    this.#queue.push([current, old])
    for (const { fields, nestedMessages } of [current, old])
      this.#steps.spend(1 + fields.length + nestedMessages.length)
  }

  #report(path: string, problem: string, fix: string): void {
    if (this.#found.length < incompatibilitiesMax) this.#found.push({ path, problem, fix })
  }

  #matchMessages(current: readonly DescMessage[], old: readonly DescMessage[]): void {
    const unmatched = new Map(old.map(message => [message.name, message]))
    for (const message of current) {
      const oldMessage = unmatched.get(message.name)
      unmatched.delete(message.name)
      if (oldMessage !== undefined) this.#enqueue(message, oldMessage)
      else if (!this.#isBackward)
        this.#report(
          pathOf(message),
          'the new schema adds this message, so the old schema cannot read its records',
          'move the message to a referenced schema',
        )
    }
    if (!this.#isBackward) return
    for (const message of unmatched.values())
      this.#report(
        pathOf(message),
        'the new schema removes this message, which records of the old schema can contain',
        'keep the message, and mark it with option deprecated = true',
      )
  }

  #compareMessages(current: DescMessage, old: DescMessage): void {
    for (const field of current.fields) {
      const oldField = findField(old, field.number)
      if (oldField !== undefined) this.#compareFields(field, oldField)
      else if (field.proto.label === Label.REQUIRED)
        this.#report(
          pathOf(current, field),
          `the new schema requires field ${field.number}, which the old schema does not have`,
          'make the field optional',
        )
    }
    for (const field of old.fields)
      if (field.proto.label === Label.REQUIRED && findField(current, field.number) === undefined)
        this.#report(
          pathOf(old, field),
          `the new schema removes field ${field.number}, which the old schema requires`,
          'keep the field',
        )
    const [reader, writer] = this.#isBackward ? [current, old] : [old, current]
    for (const oneof of reader.oneofs) this.#checkExclusive(oneof, writer)
    const readerOneofs = new Map(reader.oneofs.map(oneof => [oneof.name, oneof]))
    for (const oneof of writer.oneofs)
      for (const field of missingCases(oneof, reader, readerOneofs.get(oneof.name)))
        this.#reportMissingCase(field, oneof)
    this.#matchMessages(current.nestedMessages, old.nestedMessages)
  }

  #compareFields(current: DescField, old: DescField): void {
    const reportChange = (attribute: string, now: string, before: string): void =>
      this.#report(
        pathOf(current.parent, current),
        `field ${current.number} is ${now} in the new schema but ${before} in the old schema`,
        `keep the ${attribute} ${before}, or use a new field number and reserve ${old.number}`,
      )
    if (encodingOf(current) !== encodingOf(old))
      return reportChange('type', typeName(current), typeName(old))
    if (current.message !== undefined && old.message !== undefined) {
      // Compare the message types too: they may come from a referenced schema whose version
      // changed.
      this.#enqueue(current.message, old.message)
      return
    }
    // Changing the label is safe only for strings and bytes. Repeated numbers can be packed, which
    // a singular field cannot read.
    const [label, oldLabel] = [labelOf(current), labelOf(old)]
    if (encodingOf(current) !== 'string' && label && oldLabel && label !== oldLabel)
      reportChange('label', label, oldLabel)
  }

  /** A reader keeps only one field of a oneof, so the writer must be unable to set two. */
  #checkExclusive(oneof: DescOneof, writer: DescMessage): void {
    const [first, ...rest] = oneof.fields.flatMap(field => findField(writer, field.number) ?? [])
    const second = rest.find(field => field.oneof === undefined || field.oneof !== first?.oneof)
    if (first === undefined || second === undefined) return
    const [readerAge, writerAge] = this.#isBackward ? ['new', 'old'] : ['old', 'new']
    this.#report(
      pathOf(oneof.parent, oneof),
      `the ${writerAge} schema can set both ${first.name} and ${second.name}, ` +
        `but the ${readerAge} schema has them in this oneof and would lose one`,
      this.#isBackward
        ? 'leave existing fields where they were, and add fields with new numbers to the oneof'
        : 'keep the fields in the oneof',
    )
  }

  #reportMissingCase(field: DescField, { name }: DescOneof): void {
    const path = pathOf(field.parent, field)
    if (this.#isBackward)
      this.#report(
        path,
        `the new schema removes field ${field.number} from the oneof ${name}, ` +
          'so data of the old schema can leave the oneof unset',
        'keep the field in the oneof, and mark it with [deprecated = true]',
      )
    else
      this.#report(
        path,
        `the new schema adds field ${field.number} to the oneof ${name}, ` +
          'which the old schema would read as unset',
        'declare the field outside the oneof',
      )
  }
}
