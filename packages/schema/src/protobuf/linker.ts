/**
 * Links file descriptors as `protoc` would: adds built-in imports, makes type names absolute, and
 * determines whether each names a message or an enum. Both parser.ts and Confluent's registry
 * produce descriptors that need these steps.
 */
import { create, createFileRegistry, type DescFile, type FileRegistry } from '@bufbuild/protobuf'
import {
  type FieldDescriptorProto,
  FieldDescriptorProto_Type as FieldType,
  type FileDescriptorProto,
  FileDescriptorProtoSchema,
} from '@bufbuild/protobuf/wkt'
import { MissingReferenceError, SchemaError } from '../format.ts'
import { builtInFile, sharedFile } from './built-ins.ts'
import { defaultJsonName, importsOf, isSet, qualify, scopesOf, setImports } from './descriptors.ts'
import { orSchemaError } from './errors.ts'
import { type Definition, type Resolve, type SymbolKind, SymbolTable } from './symbols.ts'

/** A file and all its imports. */
export interface ProtobufSchema {
  readonly registry: FileRegistry
  readonly file: DescFile
  /** The map entry types that the source text declares as `map<K, V>` rather than as messages. */
  readonly implicitMapEntries?: ReadonlySet<object>
}

export interface LinkedFiles {
  /** The files with their built-in imports, in dependency order. */
  readonly files: FileDescriptorProto[]
  readonly main: FileDescriptorProto
  /** Resolves a name in the main file, leniently. */
  readonly resolve: Resolve
}

/** Modifies the files. The last is the main file, and only it is linked strictly if `isStrict`. */
export function linkFiles(inputs: readonly FileDescriptorProto[], isStrict: boolean): LinkedFiles {
  const main = inputs.at(-1)
  if (main === undefined) throw new SchemaError('the descriptor set is empty')
  const symbols = new SymbolTable()
  const files = sortByDependency(inputs, isStrict)
  const publicImports = new Map<string, string[]>()
  const visibleFrom = (file: FileDescriptorProto): Set<string> => {
    const visible = new Set([file.name, ...file.dependency])
    for (const name of visible) publicImports.get(name)?.forEach(path => visible.add(path))
    return visible
  }
  for (const file of files) {
    if (sharedFile(file) !== undefined) {
      publicImports.set(file.name, [])
      symbols.add(file, new Set())
      continue
    }
    // An import that only defines options may be missing.
    const missing = file.dependency.find(path => !publicImports.has(path))
    const imports = importsOf(file).filter(({ path }) => publicImports.has(path))
    setImports(file, imports)
    const exported = imports.filter(each => each.modifier === 'public').map(each => each.path)
    publicImports.set(file.name, exported)
    const visible = visibleFrom(file)
    const isFileStrict = isStrict && file === main
    symbols.add(file, isFileStrict ? visible : new Set())
    linkFile(file, createLookup(symbols, visible, isFileStrict, missing))
  }
  return { files, main, resolve: symbols.resolver(visibleFrom(main), false) }
}

export function buildSchema({ files, main }: LinkedFiles): ProtobufSchema {
  const byName = new Map(files.map(file => [file.name, sharedFile(file) ?? file]))
  // `createFileRegistry` accepts already built files only as imports of a root file, so create an
  // artificial root. It builds the other imports in reverse order, so list them reversed.
  const root = create(FileDescriptorProtoSchema, {
    name: `${main.name} and its imports`,
    dependency: [...byName.keys()].reverse(),
  })
  const registry = orSchemaError(() => createFileRegistry(root, name => byName.get(name)))
  return { registry, file: registry.getFile(main.name) as DescFile }
}

function sortByDependency(
  files: readonly FileDescriptorProto[],
  rejectsCycles: boolean,
): FileDescriptorProto[] {
  const byName = new Map(files.map(file => [file.name, file]))
  const sorted = new Map<string, FileDescriptorProto>()
  const ancestors = new Set<string>()
  const visit = (name: string): void => {
    if (rejectsCycles && ancestors.has(name)) {
      const path = [...ancestors, name]
      const cycle = path.slice(path.indexOf(name)).join(' -> ')
      throw new SchemaError(`the imports form a cycle: ${cycle}`)
    }
    if (sorted.has(name) || ancestors.has(name)) return
    const file = byName.get(name) ?? builtInFile(name)
    if (file === undefined) return
    ancestors.add(name)
    for (const path of file.dependency) visit(path)
    ancestors.delete(name)
    sorted.set(name, file)
  }
  for (const { name } of files) visit(name)
  return [...sorted.values()]
}

interface TypeUse {
  readonly scope: string
  /** The name of the field or method that uses the type. */
  readonly user: string
  /** True if records cannot be decoded without the type. */
  readonly isEssential: boolean
}

/** Throws if a type is undefined, unless linking is lenient and the type is not essential. */
type Lookup = (name: string, kinds: readonly SymbolKind[], use: TypeUse) => Definition | undefined

function createLookup(
  symbols: SymbolTable,
  visibleFiles: ReadonlySet<string>,
  isStrict: boolean,
  missingImport: string | undefined,
): Lookup {
  const resolve = symbols.resolver(visibleFiles, isStrict)
  const explain = (near: Definition, kinds: readonly SymbolKind[]): string => {
    if (!kinds.includes(near.kind)) return 'is not a message'
    return near.files.some(file => visibleFiles.has(file))
      ? `is shadowed by a name in an inner scope; write .${near.fullName}`
      : `is not imported; add import "${near.files[0]}"`
  }
  return (name, kinds, { scope, user, isEssential }) => {
    const found = resolve(name, scope, kinds)
    if (found !== undefined || !(isStrict || isEssential)) return found
    const subject = `the type ${name} of ${qualify(scope, user)}`
    const near = symbols.resolver(visibleFiles, false)(name, scope, ['message', 'enum'])
    if (near !== undefined) throw new SchemaError(`${subject} ${explain(near, kinds)}`)
    if (missingImport === undefined) throw new SchemaError(`${subject} is undefined`)
    const fix = `add a reference for the import "${missingImport.slice(0, 200)}"`
    throw new MissingReferenceError(missingImport, `${subject} is undefined`, fix)
  }
}

/** Lenient linking drops extensions and methods that depend on a missing import. */
function linkFile(file: FileDescriptorProto, lookUp: Lookup): void {
  const linkField = (field: FieldDescriptorProto, use: TypeUse): boolean => {
    if (!isSet(field, 'jsonName')) field.jsonName = defaultJsonName(field.name)
    if (field.typeName === '') return true
    const found = lookUp(field.typeName, ['message', 'enum'], use)
    if (found === undefined) return false
    field.typeName = `.${found.fullName}`
    if (field.type !== FieldType.GROUP)
      field.type = found.kind === 'enum' ? FieldType.ENUM : FieldType.MESSAGE
    return true
  }
  const messageName = (name: string, use: TypeUse): string => {
    const found = lookUp(name, ['message'], use)
    return found === undefined ? '' : `.${found.fullName}`
  }
  for (const { name: scope, owner, message } of scopesOf(file)) {
    for (const field of message?.field ?? [])
      linkField(field, { scope, user: field.name, isEssential: true })
    owner.extension = owner.extension.filter(extension => {
      const use = { scope, user: extension.name, isEssential: false }
      extension.extendee = messageName(extension.extendee, use)
      return extension.extendee !== '' && linkField(extension, use)
    })
  }
  for (const service of file.service) {
    service.method = service.method.filter(method => {
      const scope = qualify(file.package, service.name)
      const use = { scope, user: method.name, isEssential: false }
      method.inputType = messageName(method.inputType, use)
      method.outputType = messageName(method.outputType, use)
      return method.inputType !== '' && method.outputType !== ''
    })
  }
}
