/** Turns a schema and its references into linked descriptors, as `protoc` does for files. */
import type { FileDescriptorProto } from '@bufbuild/protobuf/wkt'
import { SchemaError, type SchemaSource } from '../format.ts'
import { builtInFile, metaPath } from './built-ins.ts'
import { isMapEntry, scopesOf, type SourceFile } from './descriptors.ts'
import { orSchemaError } from './errors.ts'
import { ElementBudget } from './limits.ts'
import { buildSchema, linkFiles, type ProtobufSchema } from './linker.ts'
import { type Declarations, decodeOptions, encodeOptions, standardOptionsOnly } from './options.ts'
import { editionsProblem, parseFile } from './parser.ts'
import { printFile, type Style } from './printer.ts'
import { deserializeFile, isSerialized } from './serialized.ts'
import { validateDeclarations, validateTypes } from './validation.ts'

export interface CompiledSchema {
  readonly files: ProtobufSchema
  print(style: Style): string
}

const mainFileName = 'the schema'

export function compile(source: SchemaSource): CompiledSchema {
  const isStrict = source.isRegistered !== true
  if (isStrict && source.text.trim() === '') throw new SchemaError('the schema is empty')
  return isSerialized(source.text)
    ? compileDescriptor(source, isStrict)
    : compileText(source, isStrict)
}

function compileText(source: SchemaSource, isStrict: boolean): CompiledSchema {
  const budget = new ElementBudget()
  const main = parseFile(source.text, budget, isStrict)
  // Print the canonical text first, because the following steps rewrite type names and options.
  const canonical = printFile(main, 'canonical')
  encodeOptions(main, standardOptionsOnly(), isStrict)
  if (isStrict) validateDeclarations(main.proto)
  // Link confluent/meta.proto whenever its options are used, even if the schema does not import it.
  // Clients select the fields to encrypt by the tags in these options, so they must not be dropped.
  const meta = /\(\.?confluent\./.test(canonical) ? builtInFile(metaPath) : undefined
  const { files, declarations } = link(main, meta, loadReferences(source, budget), isStrict)
  if (isStrict) validateTypes(files)
  encodeOptions(main, declarations, isStrict)
  const print = (style: Style): string => {
    if (style === 'canonical') return canonical
    const options = decodeOptions(main.proto, declarations)
    for (const [element, undeclared] of main.options)
      options.set(element, [...(options.get(element) ?? []), ...undeclared])
    return printFile({ ...main, options, explicitMapEntries: new Set() }, style)
  }
  return { files, print }
}

/**
 * Compiles a base64 file descriptor. The registry stores schemas as source text, so a newly
 * submitted descriptor is printed as source and compiled again from that text.
 */
function compileDescriptor(source: SchemaSource, isStrict: boolean): CompiledSchema {
  const budget = new ElementBudget()
  const main = deserializeFile(source.text, budget)
  const references = loadReferences(source, budget)
  const { files, declarations } = link(main, builtInFile(metaPath), references, isStrict)
  const recompile = (): CompiledSchema => {
    if (main.proto.syntax === 'editions') throw new SchemaError(editionsProblem)
    const options = decodeOptions(main.proto, declarations)
    return compileText({ ...source, text: printFile({ ...main, options }, 'canonical') }, isStrict)
  }
  return isStrict ? recompile() : { files, print: style => recompile().print(style) }
}

function loadReferences({ references }: SchemaSource, budget: ElementBudget): SourceFile[] {
  return references.map(({ name, text }) =>
    orSchemaError(() => {
      const file = isSerialized(text)
        ? deserializeFile(text, budget)
        : parseFile(text, budget, false)
      encodeOptions(file, standardOptionsOnly(), false)
      file.proto.name = name
      return file
    }, `the reference ${name} is invalid`),
  )
}

function link(
  main: SourceFile,
  builtIn: FileDescriptorProto | undefined,
  references: readonly SourceFile[],
  isStrict: boolean,
): { files: ProtobufSchema; declarations: Declarations } {
  main.proto.name = mainFileName
  const sources = [...references, main]
  const linked = linkFiles([builtIn ?? [], sources.map(({ proto }) => proto)].flat(), isStrict)
  const implicitMapEntries = new Set(
    sources.flatMap(({ proto, explicitMapEntries }) =>
      scopesOf(proto).flatMap(({ messages }) =>
        messages.filter(each => isMapEntry(each) && !explicitMapEntries.has(each)),
      ),
    ),
  )
  const files = { ...buildSchema(linked), implicitMapEntries }
  return { files, declarations: { registry: files.registry, resolve: linked.resolve } }
}
