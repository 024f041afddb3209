/** Converts Protobuf options between their source form and the messages that descriptors hold. */
import {
  create,
  createRegistry,
  type DescExtension,
  type DescField,
  type DescMessage,
  type Message,
  mergeFromBinary,
  type Registry,
  ScalarType,
  toBinary,
} from '@bufbuild/protobuf'
import { fromText, toText } from '@bufbuild/protobuf/txtpb'
import * as wkt from '@bufbuild/protobuf/wkt'
import { SchemaError } from '../format.ts'
import { qualify, scopesOf, type SourceFile } from './descriptors.ts'
import { orSchemaError } from './errors.ts'
import { countFields, recordLimits, typeOfUrl } from './field-count.ts'
import { findField } from './fields.ts'
import { ElementBudget, fieldsPerElement, scanCost } from './limits.ts'
import {
  addValues,
  type Aggregate,
  isExtensionKey,
  type Option,
  optionName,
  type OptionValue,
  parseAggregate,
  printAggregate,
  printValue,
} from './option-text.ts'
import { sortBy } from './sort-by.ts'
import type { Resolve } from './symbols.ts'
import { Tokenizer } from './tokenizer.ts'

/** A part of a descriptor that can have options. */
interface Target {
  readonly element: { readonly name?: string; options?: Message | undefined }
  readonly type: DescMessage
  readonly scope: string
}

function* targetsIn(file: wkt.FileDescriptorProto): Generator<Target> {
  const targets = (elements: readonly Target['element'][], type: DescMessage, scope: string) =>
    elements.map(element => ({ element, type, scope }))
  yield* targets([file], wkt.FileOptionsSchema, file.package)
  yield* targets(file.service, wkt.ServiceOptionsSchema, file.package)
  for (const { name, method } of file.service)
    yield* targets(method, wkt.MethodOptionsSchema, qualify(file.package, name))
  for (const { name, owner, message, messages, enums } of scopesOf(file)) {
    yield* targets(messages, wkt.MessageOptionsSchema, name)
    yield* targets(enums, wkt.EnumOptionsSchema, name)
    for (const { value } of enums) yield* targets(value, wkt.EnumValueOptionsSchema, name)
    yield* targets(owner.extension, wkt.FieldOptionsSchema, name)
    if (message === null) continue
    yield* targets(message.field, wkt.FieldOptionsSchema, name)
    yield* targets(message.oneofDecl, wkt.OneofOptionsSchema, name)
    yield* targets(message.extensionRange, wkt.ExtensionRangeOptionsSchema, name)
  }
}

const describe = ({ element, type, scope }: Target): string =>
  type === wkt.FileOptionsSchema ? 'the file' : qualify(scope, element.name ?? 'extensions')

/** What is needed to find the declarations of custom options. */
export interface Declarations {
  readonly registry: Registry
  readonly resolve: Resolve
}

/**
 * Declarations without any custom options, for a first pass that encodes only the standard ones.
 * Standard options affect how descriptors are built, so they must be encoded before linking.
 */
export const standardOptionsOnly = (): Declarations => ({
  registry: createRegistry(),
  resolve: () => undefined,
})

interface Context extends Declarations {
  readonly budget: ElementBudget
  readonly scope: string
}

/**
 * Option fields that are never encoded or printed: `features` belongs to Protobuf editions, and
 * `uninterpreted_option` is internal to the compiler.
 */
const internalOptions = new Set(['features', 'uninterpreted_option'])

function findDeclaration(
  type: DescMessage,
  key: string,
  { registry, resolve, scope }: Context,
): DescField | DescExtension | undefined {
  if (!isExtensionKey(key)) return findField(type, key)
  const found = resolve(key.slice(1, -1), scope, ['extension'])
  return found && registry.getExtension(found.fullName)
}

const keyOf = (field: DescField | DescExtension | undefined, key: string): string =>
  field?.kind === 'extension' ? `[${field.typeName}]` : key

/**
 * Moves declared options from `source.options` into the descriptor. Undeclared options remain, and
 * so do invalid ones unless `isStrict`.
 */
export function encodeOptions(
  source: SourceFile,
  declarations: Declarations,
  isStrict: boolean,
): void {
  const budget = new ElementBudget()
  for (const target of targetsIn(source.proto)) {
    const options = source.options.get(target.element)
    if (options === undefined) continue
    const context = { ...declarations, budget, scope: target.scope }
    const groups = Map.groupBy(options, ({ path: [key] }) =>
      internalOptions.has(key) ? undefined : findDeclaration(target.type, key, context),
    )
    budget.spend(scanCost(groups.size, options.length))
    for (const [field, group] of groups) {
      if (field === undefined) continue
      const name = optionName([keyOf(field, field.name)])
      const problem = `the option ${name} of ${describe(target)} is invalid`
      try {
        orSchemaError(() => encodeOption(target, group, context), problem)
        groups.delete(field)
      } catch (error) {
        if (isStrict || budget.remaining < 0) throw error
      }
    }
    source.options.set(target.element, [...groups.values()].flat())
  }
}

/** Statements such as `(a).b = 1` and `(a).c = 2` together form the value of one option. */
function encodeOption({ element, type }: Target, parts: readonly Option[], context: Context): void {
  const merged: Aggregate = new Map()
  for (const option of parts) assign(merged, type, option, context)
  context.budget.spend(extensionCost(merged))
  const message = fromText(type, printAggregate(merged), { registry: context.registry })
  element.options = mergeFromBinary(type, element.options ?? create(type), toBinary(type, message))
}

function extensionCost(value: OptionValue): number {
  if (typeof value === 'string') return 0
  const values = [...value.values()].flatMap(entry => entry.values)
  const ownCost = scanCost([...value.keys()].filter(isExtensionKey).length, values.length)
  return values.reduce((sum, each) => sum + extensionCost(each), ownCost)
}

function assign(into: Aggregate, type: DescMessage, option: Option, context: Context): void {
  const [first, second, ...rest] = option.path
  const field = findDeclaration(type, first, context)
  const key = keyOf(field, first)
  if (second === undefined) {
    addValues(into, key, [normalizeValue(option.value, field, context)])
    if (into.get(key)?.isList && field !== undefined && !isRepeated(field))
      throw new SchemaError(`${field.name} is set twice`)
    return
  }
  if (field?.fieldKind !== 'message')
    throw new SchemaError(`${optionName([first])} is not a singular message field`)
  if (!into.has(key)) addValues(into, key, [normalizeValue(new Map(), field, context)])
  const inner = into.get(key)?.values[0]
  if (!(inner instanceof Map)) throw new SchemaError(`${field.name} must be a message`)
  assign(inner, field.message, { path: [second, ...rest], value: option.value }, context)
}

const isRepeated = (field: DescField | DescExtension): boolean =>
  field.fieldKind === 'list' || field.fieldKind === 'map'

/** Returns a copy with full extension names, lists for repeated fields and sorted maps. */
function normalizeValue(
  value: OptionValue,
  field: Partial<Pick<DescField, 'fieldKind' | 'message' | 'enum' | 'scalar'>> | undefined,
  context: Context,
): OptionValue {
  const type = field?.message
  context.budget.spend(scanCost(1, field?.enum?.values.length ?? 0))
  context.budget.spend(Math.max(1, (type?.fields.length ?? 0) / fieldsPerElement))
  if (typeof value === 'string') return restoreUnsigned(value, field?.scalar)
  if (type === undefined) return value
  const result: Aggregate = new Map()
  for (const [key, { values, isList }] of value) {
    const isMapEntry = field?.fieldKind === 'map'
    const inner = isMapEntry ? undefined : findDeclaration(type, key, context)
    const shape = inner ?? {
      message: isMapEntry ? type : typeOfUrl(context.registry, key.slice(1, -1)),
    }
    const copies = values.map(each => normalizeValue(each, shape, context))
    const sorted = inner?.fieldKind === 'map' ? sortBy(copies, mapKeyText) : copies
    addValues(result, keyOf(inner, key), sorted, isList || (!!inner && isRepeated(inner)))
  }
  return result
}

const unsignedBits = new Map([
  [ScalarType.UINT32, 32],
  [ScalarType.FIXED32, 32],
  [ScalarType.UINT64, 64],
  [ScalarType.FIXED64, 64],
])

/** Confluent's Java client prints unsigned values as signed, such as -1 for the maximum. */
function restoreUnsigned(literal: string, type: ScalarType | undefined): string {
  const bits = type && unsignedBits.get(type)
  if (bits === undefined || !/^-[1-9]\d*$/.test(literal)) return literal
  const value = BigInt(literal)
  return BigInt.asIntN(bits, value) === value ? String(BigInt.asUintN(bits, value)) : literal
}

const mapKeyText = (entry: OptionValue): string =>
  typeof entry === 'string' ? entry : printValue(entry.get('key')?.values[0] ?? '')

/** Returns the source form of a descriptor's options. Undeclared ones have no name to print. */
export function decodeOptions(
  file: wkt.FileDescriptorProto,
  { registry, resolve }: Declarations,
): Map<object, Option[]> {
  const decoded = new Map<object, Option[]>()
  const binaryBudget = new ElementBudget()
  const textBudget = new ElementBudget()
  const context = { registry, resolve, budget: new ElementBudget(), scope: '' }
  const decode = ({ type, scope }: Target, message: Message): Option[] => {
    const limits = { ...recordLimits, fieldsMax: binaryBudget.remaining * fieldsPerElement }
    const fieldCount = countFields(type, toBinary(type, message), limits, registry)
    binaryBudget.spend(fieldCount / fieldsPerElement)
    const tokens = new Tokenizer(toText(type, message, { registry }), textBudget)
    return [...parseAggregate(tokens, '')].flatMap(([key, { values }]) => {
      if (internalOptions.has(key)) return []
      const field = findDeclaration(type, key, context)
      const isShadowed = findDeclaration(type, key, { ...context, scope }) !== field
      const path = [isShadowed ? `[.${key.slice(1)}` : key] as const
      return values.map(value => ({ path, value: normalizeValue(value, field, context) }))
    })
  }
  for (const target of targetsIn(file)) {
    const message = target.element.options
    if (message === undefined) continue
    const problem = `the options of ${describe(target)} are invalid`
    const options = orSchemaError(() => decode(target, message), problem)
    decoded.set(target.element, options)
  }
  return decoded
}
