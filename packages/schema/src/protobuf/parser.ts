/** Parses proto2 and proto3 source. Type names and options are resolved later. */
import { create } from '@bufbuild/protobuf'
import * as wkt from '@bufbuild/protobuf/wkt'
import { parseDefault } from './defaults.ts'
import {
  fieldNumberMax,
  type Import,
  int32Max,
  isSet,
  mapEntryName,
  scalarTypes,
  setImports,
  type SourceFile,
} from './descriptors.ts'
import { type ElementBudget, elementsPerType } from './limits.ts'
import { type Option, parseOptionAssignment } from './option-text.ts'
import { numberMaxOf } from './ranges.ts'
import { Tokenizer } from './tokenizer.ts'

type Field = wkt.FieldDescriptorProto
type Message = wkt.DescriptorProto

const { OPTIONAL, REPEATED, REQUIRED } = wkt.FieldDescriptorProto_Label
const labels = Object.entries({ optional: OPTIONAL, repeated: REPEATED, required: REQUIRED })

export const editionsProblem = 'editions are not supported; use syntax = "proto3" or "proto2"'

export const parseFile = (text: string, budget: ElementBudget, isStrict: boolean): SourceFile =>
  new Parser(new Tokenizer(text, budget), isStrict).parse()

class Parser {
  readonly #tokens: Tokenizer
  readonly #isStrict: boolean
  readonly #file = create(wkt.FileDescriptorProtoSchema)
  readonly #options = new Map<object, Option[]>()
  readonly #explicitMapEntries = new Set<Message>()

  constructor(tokens: Tokenizer, isStrict: boolean) {
    this.#tokens = tokens
    this.#isStrict = isStrict
  }

  parse(): SourceFile {
    const tokens = this.#tokens
    const proto = this.#file
    const imports: Import[] = []
    if (tokens.isAt('edition')) throw tokens.error(editionsProblem)
    if (tokens.accept('syntax')) this.#parseSyntax()
    while (!tokens.is('end')) {
      if (tokens.accept(';') || this.#acceptOption(proto)) continue
      tokens.budget.spend()
      if (tokens.accept('import')) imports.push(this.#parseImport())
      else if (tokens.accept('package')) this.#parsePackage()
      else if (tokens.accept('message')) proto.messageType.push(this.#parseMessage())
      else if (tokens.accept('enum')) proto.enumType.push(this.#parseEnum())
      else if (tokens.accept('service')) proto.service.push(this.#parseService())
      else if (tokens.accept('extend')) this.#parseExtend(proto.extension, proto.messageType)
      else throw tokens.expected('a declaration such as "message"')
    }
    setImports(proto, imports)
    return { proto, imports, options: this.#options, explicitMapEntries: this.#explicitMapEntries }
  }

  #parseSyntax(): void {
    this.#tokens.expect('=')
    const syntax = this.#tokens.string()
    // Descriptors leave the syntax unset for proto2.
    if (syntax === 'proto3') this.#file.syntax = syntax
    else if (syntax !== 'proto2') throw this.#tokens.error('the syntax must be proto2 or proto3')
    this.#tokens.expect(';')
  }

  #parseImport(): Import {
    const modifier = (['public', 'weak'] as const).find(word => this.#tokens.accept(word)) ?? null
    const path = this.#tokens.string()
    this.#tokens.expect(';')
    return { path, modifier }
  }

  #parsePackage(): void {
    if (this.#file.package !== '') throw this.#tokens.error('the package is declared twice')
    this.#file.package = this.#tokens.dottedName('a package name')
    this.#tokens.expect(';')
  }

  /** `owner` receives the block's options. It is null if the block cannot have any. */
  #parseBlock(owner: object | null, parseStatement: () => void): void {
    const tokens = this.#tokens
    tokens.expect('{')
    while (!tokens.accept('}')) {
      if (tokens.is('end')) throw tokens.expected('"}"')
      if (tokens.accept(';') || (owner !== null && this.#acceptOption(owner))) continue
      tokens.budget.spend()
      parseStatement()
    }
  }

  #parseOption(owner: object): void {
    const options = this.#options.get(owner) ?? []
    for (const option of parseOptionAssignment(this.#tokens)) options.push(option)
    this.#options.set(owner, options)
  }

  #acceptOption(owner: object): boolean {
    if (!this.#tokens.accept('option')) return false
    this.#parseOption(owner)
    this.#tokens.expect(';')
    return true
  }

  #parseBracketedOptions<T>(parseOne: () => T): T[] {
    if (!this.#tokens.accept('[')) return []
    const options = this.#tokens.list(parseOne)
    this.#tokens.expect(']')
    return options
  }

  /** The statement that declares the type has already been counted as one element. */
  #countType(): void {
    this.#tokens.budget.spend(elementsPerType - 1)
  }

  #isEnabled(owner: object, name: string): boolean {
    const options = this.#options.get(owner) ?? []
    return options.some(({ path, value }) => path.join() === name && value === 'true')
  }

  #parseMessage(name = this.#tokens.identifier('a message name')): Message {
    this.#countType()
    const message = create(wkt.DescriptorProtoSchema, { name })
    this.#tokens.nested(() => this.#parseBlock(message, () => this.#parseMember(message)))
    if (this.#isEnabled(message, 'map_entry')) this.#explicitMapEntries.add(message)
    // Resolve `max` in ranges only now, because its value depends on `message_set_wire_format`,
    // which may be declared after the range.
    if (this.#isEnabled(message, 'message_set_wire_format'))
      message.options = create(wkt.MessageOptionsSchema, { messageSetWireFormat: true })
    for (const range of [...message.extensionRange, ...message.reservedRange])
      if (range.end > int32Max) range.end = numberMaxOf(message) + 1
    addSyntheticOneofs(message)
    return message
  }

  #parseMember(message: Message): void {
    const tokens = this.#tokens
    if (tokens.accept('message')) message.nestedType.push(this.#parseMessage())
    else if (tokens.accept('enum')) message.enumType.push(this.#parseEnum())
    else if (tokens.accept('oneof')) this.#parseOneof(message)
    else if (tokens.accept('extend')) this.#parseExtend(message.extension, message.nestedType)
    else if (tokens.accept('extensions')) this.#parseExtensionRanges(message)
    else if (tokens.accept('reserved'))
      this.#parseReserved(message.reservedName, () => {
        const range = this.#parseFieldRange()
        message.reservedRange.push(create(wkt.DescriptorProto_ReservedRangeSchema, range))
      })
    else message.field.push(this.#parseField(message.nestedType))
  }

  #parseOneof(message: Message): void {
    const name = this.#tokens.identifier('a oneof name')
    const oneof = create(wkt.OneofDescriptorProtoSchema, { name })
    const oneofIndex = message.oneofDecl.push(oneof) - 1
    const fieldCount = message.field.length
    this.#parseBlock(oneof, () => {
      message.field.push(this.#parseField(message.nestedType, { oneofIndex }))
    })
    if (this.#isStrict && message.field.length === fieldCount)
      throw this.#tokens.error(`the oneof ${name} needs at least one field`)
  }

  #parseExtend(extensions: Field[], types: Message[]): void {
    const extendee = this.#tokens.reference('a message name')
    this.#parseBlock(null, () => extensions.push(this.#parseField(types, { extendee })))
  }

  /** The end is inclusive. */
  #parseRange(min: number): { start: number; end: number } {
    const tokens = this.#tokens
    tokens.budget.spend()
    const start = Number(tokens.integer('a number', min, int32Max))
    if (!tokens.accept('to')) return { start, end: start }
    if (tokens.accept('max')) return { start, end: int32Max }
    return { start, end: Number(tokens.integer('"max" or a number', start, int32Max)) }
  }

  /** The end is exclusive. */
  #parseFieldRange(): { start: number; end: number } {
    const { start, end } = this.#parseRange(this.#isStrict ? 1 : 0)
    return { start, end: end + 1 }
  }

  #parseExtensionRanges(message: Message): void {
    const ranges = this.#tokens.list(() =>
      create(wkt.DescriptorProto_ExtensionRangeSchema, this.#parseFieldRange()),
    )
    const { budget } = this.#tokens
    const remainingBefore = budget.remaining
    const options = this.#parseBracketedOptions(() => parseOptionAssignment(this.#tokens)).flat()
    // Each range has its own copy of the options.
    budget.spend((ranges.length - 1) * (remainingBefore - budget.remaining))
    for (const range of ranges) {
      message.extensionRange.push(range)
      if (options.length > 0) this.#options.set(range, options)
    }
    this.#tokens.expect(';')
  }

  #parseReserved(names: string[], parseRange: () => void): void {
    const parseName = (): void => {
      this.#tokens.budget.spend()
      names.push(this.#tokens.string())
    }
    this.#tokens.list(this.#tokens.is('string') ? parseName : parseRange)
    this.#tokens.expect(';')
  }

  /** `types` receives the message that a map or group declares. */
  #parseField(types: Message[], context?: { oneofIndex: number } | { extendee: string }): Field {
    const tokens = this.#tokens
    const isProto3 = this.#file.syntax === 'proto3'
    const label = labels.find(([word]) => tokens.accept(word))?.[1]
    const field = create(wkt.FieldDescriptorProtoSchema, { ...context, label: label ?? OPTIONAL })
    const isInOneof = isSet(field, 'oneofIndex')
    if (isInOneof && label !== undefined) throw tokens.error('a oneof field cannot have a label')
    if (isProto3 && label === OPTIONAL) field.proto3Optional = true
    const type = tokens.reference('a field type')
    if (type === 'map' && tokens.isAt('<')) {
      if (label !== undefined || context !== undefined)
        throw tokens.error('a map cannot have a label, be in a oneof or be an extension')
      types.push(this.#parseMap(field))
      return field
    }
    if (this.#isStrict && !isProto3 && !isInOneof && label === undefined)
      throw tokens.error(
        'a proto2 field must be optional, required or repeated; ' +
          'add a label, or start the file with syntax = "proto3";',
      )
    Object.assign(field, fieldType(type))
    this.#parseFieldDefinition(field)
    if (type === 'group') types.push(this.#parseGroup(field))
    else tokens.expect(';')
    return field
  }

  #parseFieldDefinition(field: Field): void {
    const tokens = this.#tokens
    field.name = tokens.identifier('a field name')
    tokens.expect('=')
    // Extensions are checked against the ranges of their message, which can be larger.
    const max = this.#isStrict && field.extendee === '' ? fieldNumberMax : int32Max
    field.number = Number(tokens.integer('a field number', this.#isStrict ? 1 : 0, max))
    this.#parseBracketedOptions(() => {
      if (!tokens.isAt('default') && !tokens.isAt('json_name')) return this.#parseOption(field)
      const name = tokens.next()
      const property = name === 'default' ? 'defaultValue' : 'jsonName'
      if (this.#isStrict && isSet(field, property)) throw tokens.error(`${name} is set twice`)
      tokens.expect('=')
      field[property] = name === 'default' ? parseDefault(tokens, field) : tokens.string()
    })
  }

  #parseMap(field: Field): Message {
    const tokens = this.#tokens
    // A map also declares a message with two fields.
    tokens.budget.spend(elementsPerType + 2)
    tokens.expect('<')
    const key = fieldType(tokens.reference('a key type'))
    tokens.expect(',')
    const value = fieldType(tokens.reference('a value type'))
    tokens.expect('>')
    this.#parseFieldDefinition(field)
    tokens.expect(';')
    field.label = REPEATED
    field.typeName = mapEntryName(field.name)
    return create(wkt.DescriptorProtoSchema, {
      name: field.typeName,
      field: [
        { name: 'key', number: 1, label: OPTIONAL, ...key },
        { name: 'value', number: 2, label: OPTIONAL, ...value },
      ],
      options: { mapEntry: true },
    })
  }

  #parseGroup(field: Field): Message {
    if (!/^[A-Z]/.test(field.name))
      throw this.#tokens.error(`the group name ${field.name} must start with a capital letter`)
    field.type = wkt.FieldDescriptorProto_Type.GROUP
    field.typeName = field.name
    field.name = field.name.toLowerCase()
    return this.#parseMessage(field.typeName)
  }

  #parseEnum(): wkt.EnumDescriptorProto {
    const tokens = this.#tokens
    const min = -int32Max - 1
    this.#countType()
    const type = create(wkt.EnumDescriptorProtoSchema)
    type.name = tokens.identifier('an enum name')
    this.#parseBlock(type, () => {
      if (tokens.accept('reserved'))
        return this.#parseReserved(type.reservedName, () => {
          const range = this.#parseRange(min)
          type.reservedRange.push(create(wkt.EnumDescriptorProto_EnumReservedRangeSchema, range))
        })
      const value = create(wkt.EnumValueDescriptorProtoSchema)
      value.name = tokens.identifier('the name of an enum value')
      tokens.expect('=')
      value.number = Number(tokens.integer('a number', min, int32Max))
      this.#parseBracketedOptions(() => this.#parseOption(value))
      tokens.expect(';')
      type.value.push(value)
    })
    return type
  }

  #parseService(): wkt.ServiceDescriptorProto {
    const name = this.#tokens.identifier('a service name')
    this.#countType()
    const service = create(wkt.ServiceDescriptorProtoSchema, { name })
    this.#parseBlock(service, () => service.method.push(this.#parseMethod()))
    return service
  }

  #parseMethod(): wkt.MethodDescriptorProto {
    const tokens = this.#tokens
    const method = create(wkt.MethodDescriptorProtoSchema)
    const parseType = (streaming: 'clientStreaming' | 'serverStreaming'): string => {
      tokens.expect('(')
      if (tokens.accept('stream')) method[streaming] = true
      const type = tokens.reference('a message name')
      tokens.expect(')')
      return type
    }
    tokens.expect('rpc')
    method.name = tokens.identifier('a method name')
    method.inputType = parseType('clientStreaming')
    tokens.expect('returns')
    method.outputType = parseType('serverStreaming')
    if (tokens.accept(';')) return method
    method.options = create(wkt.MethodOptionsSchema)
    this.#parseBlock(method, () => {
      throw tokens.expected('"option"')
    })
    return method
  }
}

function fieldType(name: string): Pick<Field, 'type'> | Pick<Field, 'typeName'> {
  const type = scalarTypes.get(name)
  return type === undefined ? { typeName: name } : { type }
}

/** A descriptor puts each `optional` field of proto3 in its own oneof, named as by `protoc`. */
function addSyntheticOneofs(message: Message): void {
  const names = new Set([...message.field, ...message.oneofDecl].map(({ name }) => name))
  const optionalFields = message.field.filter(field => field.proto3Optional)
  // Group by name, so that duplicate fields share one oneof instead of getting ever longer names.
  // Validation rejects the duplicates later.
  for (const [fieldName, fields] of Map.groupBy(optionalFields, field => field.name)) {
    let name = fieldName.startsWith('_') ? fieldName : `_${fieldName}`
    while (names.has(name)) name = `X${name}`
    names.add(name)
    for (const field of fields) field.oneofIndex = message.oneofDecl.length
    message.oneofDecl.push(create(wkt.OneofDescriptorProtoSchema, { name }))
  }
}
