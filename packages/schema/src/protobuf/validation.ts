/** The rules that `protoc` enforces beyond the grammar. They apply only to new schemas. */
import type { DescEnum, DescExtension, DescField, DescMessage } from '@bufbuild/protobuf'
import { nestedTypes } from '@bufbuild/protobuf/reflect'
import {
  type DescriptorProto,
  type EnumDescriptorProto,
  type FieldDescriptorProto,
  FieldDescriptorProto_Label as Label,
  FieldDescriptorProto_Type as FieldType,
  type FileDescriptorProto,
} from '@bufbuild/protobuf/wkt'
import { SchemaError } from '../format.ts'
import {
  defaultJsonName,
  isMapEntry,
  isSet,
  qualify,
  type Scope,
  scopesOf,
  typeText,
} from './descriptors.ts'
import type { ProtobufSchema } from './linker.ts'
import { inclusive, mergeRanges, numberMaxOf, type Range } from './ranges.ts'
import { sortBy } from './sort-by.ts'

const { BYTES, DOUBLE, FLOAT, GROUP, MESSAGE, STRING } = FieldType

function check(isValid: boolean, problem: string): void {
  if (!isValid) throw new SchemaError(problem)
}

function checkUnique<T>(
  items: readonly T[],
  keyOf: (item: T) => string | number,
  problem: (first: T, second: T) => string,
): void {
  const seen = new Map<string | number, T>()
  for (const item of items) {
    const first = seen.get(keyOf(item))
    if (first !== undefined) throw new SchemaError(problem(first, item))
    seen.set(keyOf(item), item)
  }
}

/** Checks the rules that do not depend on resolved types. */
export function validateDeclarations(file: FileDescriptorProto): void {
  const isProto3 = file.syntax === 'proto3'
  checkUnique(file.dependency, String, path => `"${path.slice(0, 200)}" is imported twice`)
  for (const { name, method } of file.service) validateNames(qualify(file.package, name), method)
  for (const scope of scopesOf(file)) {
    const { name, owner, message, messages, enums } = scope
    const members = message === null ? file.service : [...message.field, ...message.oneofDecl]
    const values = enums.flatMap(type => type.value)
    validateNames(name, [...members, ...messages, ...enums, ...owner.extension, ...values])
    for (const type of enums) validateEnum(type, qualify(name, type.name), isProto3)
    for (const field of [...(message?.field ?? []), ...owner.extension])
      validateField(field, scope, isProto3)
    if (message !== null) validateMessage(message, name, isProto3)
  }
}

function validateNames(scope: string, items: readonly { $typeName: string; name: string }[]): void {
  checkUnique(
    items,
    item => item.name,
    (_, { $typeName, name }) =>
      `${qualify(scope, name)} is defined twice` +
      ($typeName === 'google.protobuf.EnumValueDescriptorProto'
        ? '; enum values must be unique in the scope that contains their enum'
        : ''),
  )
}

function validateField(field: FieldDescriptorProto, scope: Scope, isProto3: boolean): void {
  const subject = `the field ${qualify(scope.name, field.name)}`
  const hasDefault = isSet(field, 'defaultValue')
  check(
    field.number < 19_000 || field.number > 19_999,
    `${subject} has a number from 19000 to 19999, which Protobuf reserves`,
  )
  check(!hasDefault || field.label !== Label.REPEATED, `${subject} is repeated but has a default`)
  if (field.extendee !== '') {
    check(field.label !== Label.REQUIRED, `${subject} is an extension and cannot be required`)
    check(
      !isSet(field, 'jsonName') || field.jsonName === defaultJsonName(field.name),
      `${subject} is an extension and cannot have a json_name`,
    )
  }
  if (!isProto3) return
  check(field.label !== Label.REQUIRED, `${subject} cannot be required in proto3`)
  check(!hasDefault, `${subject} cannot have a default in proto3`)
  check(field.type !== GROUP, `${subject} cannot be a group in proto3; use a nested message`)
}

/** A range of numbers and a description of what uses it. */
type NumberUse = Range & { readonly user: string }

const rangeUses = (kind: string, ranges: readonly Range[]): NumberUse[] =>
  ranges.map(({ start, end }) => ({ start, end, user: `${kind} range` }))

const memberUses = (members: readonly { name: string; number: number }[]): NumberUse[] =>
  members.map(({ name, number }) => ({ start: number, end: number, user: name }))

function validateNumbers(typeName: string, uses: readonly NumberUse[]): void {
  let previous: NumberUse | undefined
  for (const use of sortBy(uses, each => each.start)) {
    check(use.start <= use.end, `${use.user} of ${typeName} ends before it starts`)
    if (previous !== undefined && use.start <= previous.end)
      throw new SchemaError(
        `${typeName} uses the number ${use.start} for both ${previous.user} and ${use.user}`,
      )
    previous = use
  }
}

function validateReservedNames(
  typeName: string,
  reserved: readonly string[],
  members: readonly { name: string }[],
): void {
  const names = [...reserved, ...members.map(member => member.name)]
  checkUnique(names, String, name => `the name ${name} is already reserved in ${typeName}`)
}

function validateMessage(message: DescriptorProto, name: string, isProto3: boolean): void {
  const extensionRanges = message.extensionRange.map(inclusive)
  validateNumbers(name, [
    ...rangeUses('a reserved', message.reservedRange.map(inclusive)),
    ...rangeUses('an extension', extensionRanges),
    ...memberUses(message.field),
  ])
  validateReservedNames(name, message.reservedName, message.field)
  const max = numberMaxOf(message)
  const isInBounds = extensionRanges.every(range => range.end <= max)
  check(isInBounds, `the extension numbers of ${name} cannot exceed ${max}`)
  if (isMapEntry(message)) validateMapEntry(message, name)
  if (message.options?.messageSetWireFormat)
    check(!isProto3 && message.field.length === 0, `${name} cannot be a message set`)
  if (!isProto3) return
  check(extensionRanges.length === 0, `${name} cannot have extension ranges in proto3`)
  checkUnique(
    message.field,
    field => defaultJsonName(field.name),
    (a, b) => `the fields ${a.name} and ${b.name} of ${name} have the same JSON name`,
  )
}

function validateMapEntry(entry: DescriptorProto, name: string): void {
  const fields = sortBy(entry.field, field => field.number)
  check(
    fields.map(field => `${field.name}=${field.number}`).join() === 'key=1,value=2' &&
      fields.every(field => field.label === Label.OPTIONAL),
    `the map entry ${name} must have exactly the singular fields key = 1 and value = 2`,
  )
  const [key] = fields
  check(
    key?.typeName === '' && ![BYTES, DOUBLE, FLOAT].includes(key.type),
    `the map key of ${name} must be an integer, a bool or a string`,
  )
}

function validateEnum(type: EnumDescriptorProto, name: string, isProto3: boolean): void {
  const subject = `the enum ${name}`
  check(type.value.length > 0, `${subject} needs at least one value`)
  check(!isProto3 || type.value[0]?.number === 0, `${subject} must start with 0 in proto3`)
  const distinct = [...new Map(type.value.map(value => [value.number, value])).values()]
  if (type.options?.allowAlias)
    check(distinct.length < type.value.length, `${subject} has no aliases; remove allow_alias`)
  else
    checkUnique(
      type.value,
      value => value.number,
      (a, b) =>
        `${a.name} and ${b.name} of ${subject} have the same number; ` +
        'change one, or add option allow_alias = true',
    )
  validateNumbers(name, [...rangeUses('a reserved', type.reservedRange), ...memberUses(distinct)])
  validateReservedNames(name, type.reservedName, type.value)
}

/** Checks the rules that depend on resolved types. */
export function validateTypes({ file }: ProtobufSchema): void {
  const isProto3 = file.proto.syntax === 'proto3'
  const types = [...nestedTypes(file)]
  const extensions = types.filter(type => type.kind === 'extension')
  const fields = [
    ...types.flatMap(type => (type.kind === 'message' ? type.fields : [])),
    ...extensions,
  ]
  for (const field of fields) validateFieldType(field, isProto3)
  for (const [type, users] of Map.groupBy(fields, field => field.enum))
    if (type !== undefined) validateEnumDefaults(type, users)
  for (const [extendee, group] of Map.groupBy(extensions, extension => extension.extendee))
    validateExtensions(extendee, group, isProto3)
}

function validateFieldType(field: DescField | DescExtension, isProto3: boolean): void {
  const { proto } = field
  const subject = `the ${field.toString()}`
  if (field.message !== undefined)
    check(!isSet(proto, 'defaultValue'), `${subject} is a message and cannot have a default`)
  if (proto.options?.packed)
    check(
      proto.label === Label.REPEATED && ![BYTES, GROUP, MESSAGE, STRING].includes(proto.type),
      `${subject} cannot be packed, because it is not a repeated number, bool or enum`,
    )
  if (proto.options?.lazy) check(proto.type === MESSAGE, `${subject} must be a message to be lazy`)
  if (proto.options?.jstype)
    check(/^\w+64$/.test(typeText(proto)), `${subject} must be a 64-bit integer to have a jstype`)
  if (field.enum === undefined) return
  if (isProto3 && field.kind === 'field')
    check(field.enum.open, `${subject} cannot use the proto2 enum ${field.enum.typeName} in proto3`)
  if (field.fieldKind === 'map')
    check(field.enum.values[0]?.number === 0, `${subject} is a map, so its enum must start with 0`)
}

function validateEnumDefaults(
  type: DescEnum,
  fields: readonly (DescField | DescExtension)[],
): void {
  const names = new Set(type.values.map(value => value.name))
  for (const field of fields)
    check(
      !isSet(field.proto, 'defaultValue') || names.has(field.proto.defaultValue),
      `the default of the ${field.toString()} is not a value of ${type.typeName}`,
    )
}

function validateExtensions(
  { typeName, proto }: DescMessage,
  extensions: readonly DescExtension[],
  isProto3: boolean,
): void {
  check(
    !isProto3 || /^google\.protobuf\.\w+Options$/.test(typeName),
    `${typeName} cannot be extended in proto3, which allows extensions only for options`,
  )
  validateNumbers(typeName, memberUses(extensions))
  const ranges = mergeRanges(proto.extensionRange.map(inclusive))
  for (const { name, number } of sortBy(extensions, extension => -extension.number)) {
    while (number < (ranges.at(-1)?.start ?? 0)) ranges.pop()
    check(
      number <= (ranges.at(-1)?.end ?? 0),
      `the number ${number} of the extension ${name} is not in an extension range of ${typeName}`,
    )
  }
}
