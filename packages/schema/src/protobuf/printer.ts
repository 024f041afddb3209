/** Prints a file as source. The text determines GUIDs and lookups, so it must remain stable. */
import {
  type DescriptorProto,
  type EnumDescriptorProto,
  type FieldDescriptorProto,
  FieldDescriptorProto_Label as Label,
  FieldDescriptorProto_Type as FieldType,
  type MethodDescriptorProto,
} from '@bufbuild/protobuf/wkt'
import { SchemaError } from '../format.ts'
import { printDefault } from './defaults.ts'
import {
  defaultJsonName,
  fileScope,
  isInOneof,
  isMapEntry,
  isSet,
  mapEntryName,
  messageScope,
  qualify,
  type Scope,
  type SourceFile,
  typeText,
} from './descriptors.ts'
import { checkTextLength } from './limits.ts'
import { printOption } from './option-text.ts'
import { inclusive, mergeRanges, numberMaxOf, type Range } from './ranges.ts'
import { sortBy } from './sort-by.ts'
import { quote } from './strings.ts'

/**
 * `canonical` keeps the declaration order. `normalized` sorts everything whose order has no
 * meaning. `key` is for comparing schemas, and also ignores where maps are declared among nested
 * messages, which other registries do not preserve.
 */
export type Style = 'canonical' | 'normalized' | 'key'

export const printFile = (source: SourceFile, style: Style): string =>
  new Printer(source, style).print()

/** A field, a oneof or an extension, with the map entries and groups that it declares. */
interface Statement {
  readonly types: readonly DescriptorProto[]
  readonly print: () => void
}

/**
 * Prints statements in order, a few at a time. The caller prints nested messages in between, so
 * that map entries and groups keep their positions among the nested types.
 */
class StatementQueue {
  readonly types: ReadonlySet<DescriptorProto>
  readonly #reversed: Statement[]
  #typesAllowed = 0

  constructor(statements: readonly Statement[]) {
    this.types = new Set(statements.flatMap(statement => statement.types))
    this.#reversed = statements.toReversed()
  }

  /** Prints as many statements as possible that declare at most `typeCount` more types. */
  advance(typeCount: number): void {
    this.#typesAllowed += typeCount
    for (let next = this.#reversed.at(-1); next !== undefined; next = this.#reversed.at(-1)) {
      if (next.types.length > this.#typesAllowed) return
      this.#typesAllowed -= next.types.length
      this.#reversed.pop()
      next.print()
    }
  }
}

class Printer {
  readonly #source: SourceFile
  readonly #style: Style
  readonly #lines: string[] = []
  /** The types that are printed as part of a map or group field. */
  readonly #inlineTypes = new Map<FieldDescriptorProto, DescriptorProto>()
  #length = 0
  #indent = ''

  constructor(source: SourceFile, style: Style) {
    this.#source = source
    this.#style = style
  }

  print(): string {
    const { proto, imports } = this.#source
    this.#line(`syntax = ${quote(proto.syntax || 'proto2')};`)
    if (proto.package !== '') this.#line(`package ${proto.package};`)
    if (imports.length > 0) this.#line('')
    for (const { path, modifier } of this.#sorted(imports, each => each.path))
      this.#line(`import ${modifier === null ? '' : `${modifier} `}${quote(path)};`)
    if (this.#options(proto).length > 0) this.#line('')
    this.#printOptions(proto)
    if ([proto.messageType, proto.enumType, proto.extension].some(list => list.length > 0))
      this.#line('')
    this.#printScope(fileScope(proto))
    if (proto.service.length > 0) this.#line('')
    for (const service of proto.service)
      this.#block(`service ${service.name}`, service, () => {
        for (const method of service.method) this.#printMethod(method)
      })
    return `${this.#lines.join('\n')}\n`
  }

  #sorted<T>(items: readonly T[], keyOf: (item: T) => string | number): readonly T[] {
    return this.#style === 'canonical' ? items : sortBy(items, keyOf)
  }

  #line(text: string): void {
    this.#length += this.#indent.length + text.length + 1
    checkTextLength(this.#length)
    this.#lines.push(this.#indent + text)
  }

  #block(header: string, owner: object | null, printBody?: () => void): void {
    const outerIndent = this.#indent
    this.#line(`${header} {`)
    const lineCount = this.#lines.length
    this.#indent += '  '
    if (owner !== null) this.#printOptions(owner)
    printBody?.()
    this.#indent = outerIndent
    this.#line(this.#lines.length === lineCount ? `${this.#lines.pop()?.trimStart()}}` : '}')
  }

  #options(owner: object): string[] {
    const options = this.#source.options.get(owner) ?? []
    return this.#sorted(options, ({ path }) => path.join('.')).map(printOption)
  }

  #printOptions(owner: object): void {
    for (const option of this.#options(owner)) this.#line(`option ${option};`)
  }

  #bracketedOptions(owner: object, leading: readonly string[] = []): string {
    const options = [...leading, ...this.#options(owner)]
    return options.length === 0 ? '' : ` [${options.join(', ')}]`
  }

  /**
   * Records identify a message by its index, which also counts map entries and groups. Fields and
   * messages are therefore interleaved so that each message keeps its index.
   */
  #printScope(scope: Scope): void {
    this.#findInlineTypes(scope)
    const fields = new StatementQueue(this.#fieldStatements(scope))
    const extensions = new StatementQueue(this.#extensionStatements(scope))
    fields.advance(this.#style === 'key' ? Infinity : 0)
    for (const message of scope.messages) {
      if (fields.types.has(message)) fields.advance(1)
      else if (extensions.types.has(message)) extensions.advance(1)
      else this.#printMessage(`message ${message.name}`, message, scope)
    }
    for (const type of scope.enums) this.#printEnum(type)
    extensions.advance(Infinity)
  }

  #findInlineTypes(scope: Scope): void {
    const unclaimed = new Map(scope.messages.map(message => [message.name, message]))
    for (const field of [...(scope.message?.field ?? []), ...scope.owner.extension]) {
      const name = field.typeName.slice(field.typeName.lastIndexOf('.') + 1)
      const isLocal = [name, `.${qualify(scope.name, name)}`].includes(field.typeName)
      const type = isLocal ? unclaimed.get(name) : undefined
      const isGroup = field.type === FieldType.GROUP
      if (isGroup && type?.name.toLowerCase() !== field.name)
        throw new SchemaError(`the group ${qualify(scope.name, field.name)} needs its own type`)
      if (type === undefined || !(isGroup || this.#isPrintedAsMap(field, type))) continue
      this.#inlineTypes.set(field, type)
      unclaimed.delete(name)
    }
  }

  #isPrintedAsMap(field: FieldDescriptorProto, type: DescriptorProto): boolean {
    return (
      isMapEntry(type) &&
      !this.#source.explicitMapEntries.has(type) &&
      field.label === Label.REPEATED &&
      field.extendee === '' &&
      type.name === mapEntryName(field.name) &&
      type.field.length === 2 &&
      type.nestedType.length + type.enumType.length === 0
    )
  }

  #sortedFields(fields: readonly FieldDescriptorProto[]): readonly FieldDescriptorProto[] {
    // Sorting would change the message indexes of groups.
    if (fields.some(field => field.type === FieldType.GROUP)) return fields
    const byNumber = this.#sorted(fields, field => field.number)
    return this.#sorted(byNumber, field => field.extendee)
  }

  #statement(fields: readonly FieldDescriptorProto[], print: () => void): Statement {
    return { types: fields.flatMap(field => this.#inlineTypes.get(field) ?? []), print }
  }

  #fieldStatements(scope: Scope): Statement[] {
    const { message } = scope
    if (message === null) return []
    const members = Map.groupBy(
      this.#sortedFields(message.field),
      field => (isInOneof(field) ? message.oneofDecl[field.oneofIndex] : undefined) ?? field,
    )
    return Array.from(members, ([member, fields]) => {
      const printFields = (): void => fields.forEach(field => this.#printField(field, scope))
      const printOneof = (): void => this.#block(`oneof ${member.name}`, member, printFields)
      return this.#statement(fields, member === fields[0] ? printFields : printOneof)
    })
  }

  #extensionStatements(scope: Scope): Statement[] {
    const blocks: { extendee: string; fields: FieldDescriptorProto[] }[] = []
    for (const field of this.#sortedFields(scope.owner.extension)) {
      const last = blocks.at(-1)
      // A group starts a new block, because a message may have to precede it.
      if (last?.extendee === field.extendee && field.type !== FieldType.GROUP)
        last.fields.push(field)
      else blocks.push({ extendee: field.extendee, fields: [field] })
    }
    return blocks.map(({ extendee, fields }) =>
      this.#statement(fields, () =>
        this.#block(`extend ${extendee}`, null, () => {
          for (const field of fields) this.#printField(field, scope)
        }),
      ),
    )
  }

  #label(field: FieldDescriptorProto): string {
    if (field.label === Label.REPEATED) return 'repeated '
    if (field.label === Label.REQUIRED) return 'required '
    const isProto3 = this.#source.proto.syntax === 'proto3'
    return (isProto3 ? field.proto3Optional : !isInOneof(field)) ? 'optional ' : ''
  }

  #printField(field: FieldDescriptorProto, scope: Scope): void {
    const attributes: string[] = []
    if (isSet(field, 'defaultValue')) attributes.push(`default = ${printDefault(field)}`)
    if (isSet(field, 'jsonName') && field.jsonName !== defaultJsonName(field.name))
      attributes.push(`json_name = ${quote(field.jsonName)}`)
    const tail = `= ${field.number}${this.#bracketedOptions(field, attributes)}`
    const label = this.#label(field)
    const type = this.#inlineTypes.get(field)
    if (type === undefined) this.#line(`${label}${typeText(field)} ${field.name} ${tail};`)
    else if (field.type === FieldType.GROUP)
      this.#printMessage(`${label}group ${type.name} ${tail}`, type, scope)
    else {
      const types = sortBy(type.field, each => each.number).map(typeText)
      this.#line(`map<${types.join(', ')}> ${field.name} ${tail};`)
    }
  }

  #printMessage(header: string, message: DescriptorProto, outer: Scope): void {
    const max = numberMaxOf(message)
    this.#block(header, message, () => {
      this.#printReserved(message.reservedRange.map(inclusive), message.reservedName, max)
      for (const range of this.#sorted(message.extensionRange, each => each.start))
        this.#line(
          `extensions ${rangeText(inclusive(range), max)}${this.#bracketedOptions(range)};`,
        )
      this.#printScope(messageScope(outer, message))
    })
  }

  #printReserved(ranges: readonly Range[], names: readonly string[], max: number): void {
    const merged = this.#style === 'canonical' ? ranges : mergeRanges(ranges)
    const numbers = merged.map(range => rangeText(range, max))
    for (const items of [numbers, this.#sorted(names, name => name).map(quote)])
      if (items.length > 0) this.#line(`reserved ${items.join(', ')};`)
  }

  #printEnum(type: EnumDescriptorProto): void {
    this.#block(`enum ${type.name}`, type, () => {
      this.#printReserved(type.reservedRange, type.reservedName, numberMaxOf(type))
      // The first value is the default, so it keeps its place.
      const [first] = type.value
      const values = this.#sorted(type.value, value => (value === first ? -Infinity : value.number))
      for (const value of values)
        this.#line(`${value.name} = ${value.number}${this.#bracketedOptions(value)};`)
    })
  }

  #printMethod(method: MethodDescriptorProto): void {
    const input = `${method.clientStreaming ? 'stream ' : ''}${method.inputType}`
    const output = `${method.serverStreaming ? 'stream ' : ''}${method.outputType}`
    const header = `rpc ${method.name}(${input}) returns (${output})`
    // Descriptors distinguish an empty body from none.
    const keepsBody = this.#style === 'canonical' && method.options !== undefined
    if (keepsBody || this.#options(method).length > 0) this.#block(header, method)
    else this.#line(`${header};`)
  }
}

const rangeText = ({ start, end }: Range, max: number): string =>
  start === end ? String(start) : `${start} to ${end === max ? 'max' : end}`
