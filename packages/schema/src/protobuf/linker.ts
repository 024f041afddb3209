/**
 * Completes descriptors as `protoc` would. Confluent's registry keeps type names as the source has
 * them, may omit whether a name is a message or an enum, and leaves built-in imports unresolved.
 */
import {
  type DescriptorProto,
  type EnumDescriptorProto,
  type FieldDescriptorProto,
  FieldDescriptorProto_Type as FieldType,
  type FileDescriptorProto,
} from '@bufbuild/protobuf/wkt'
import { builtInFile } from './built-ins.ts'

interface Definition {
  /** The fully qualified name, with a leading dot. */
  readonly typeName: string
  readonly type: FieldType
  readonly fileName: string
}

type Resolve = (name: string, scope: string) => Definition | undefined

/** Modifies the files, and returns them with their built-in imports, in dependency order. */
export function linkFiles(files: readonly FileDescriptorProto[]): FileDescriptorProto[] {
  const byName = new Map(files.map(file => [file.name, file]))
  const visited = new Set<string>()
  /** For each linked file, itself and its transitive imports. */
  const visibleFrom = new Map<string, ReadonlySet<string>>()
  const definitions = new Map<string, Definition>()
  const linked: FileDescriptorProto[] = []
  const link = (name: string): void => {
    const file = visited.has(name) ? undefined : (byName.get(name) ?? builtInFile(name))
    if (file === undefined) return
    visited.add(name)
    file.dependency.forEach(link)
    // An import that only defines options, such as confluent/meta.proto, may be missing.
    file.dependency = file.dependency.filter(each => visibleFrom.has(each))
    Object.assign(file, { publicDependency: [], weakDependency: [], service: [] })
    const visible = new Set([name])
    for (const each of file.dependency) visibleFrom.get(each)?.forEach(one => visible.add(one))
    visibleFrom.set(name, visible)
    const scope = file.package === '' ? '' : `.${file.package}`
    for (const [typeName, type] of typesIn(scope, file.messageType, file.enumType))
      definitions.set(typeName, { typeName, type, fileName: name })
    const resolve = createResolver(definitions, visible)
    file.extension = linkExtensions(file.extension, scope, resolve)
    for (const message of file.messageType) linkMessage(message, scope, resolve)
    linked.push(file)
  }
  for (const { name } of files) link(name)
  return linked
}

function* typesIn(
  scope: string,
  messages: readonly DescriptorProto[],
  enums: readonly EnumDescriptorProto[],
): Generator<[typeName: string, type: FieldType]> {
  for (const { name } of enums) yield [`${scope}.${name}`, FieldType.ENUM]
  for (const { name, nestedType, enumType } of messages) {
    yield [`${scope}.${name}`, FieldType.MESSAGE]
    yield* typesIn(`${scope}.${name}`, nestedType, enumType)
  }
}

/** A relative name is searched from the innermost scope outwards. */
function createResolver(
  definitions: ReadonlyMap<string, Definition>,
  visibleFiles: ReadonlySet<string>,
): Resolve {
  return (name, innermost) => {
    if (name.startsWith('.')) return definitions.get(name)
    for (let scope = innermost; ; scope = scope.slice(0, scope.lastIndexOf('.'))) {
      const found = definitions.get(`${scope}.${name}`)
      if (found !== undefined && visibleFiles.has(found.fileName)) return found
      if (scope === '') return undefined
    }
  }
}

function linkMessage(message: DescriptorProto, outer: string, resolve: Resolve): void {
  const scope = `${outer}.${message.name}`
  for (const field of message.field) {
    if (!linkField(field, scope, resolve))
      throw new Error(`the type ${field.typeName} of ${scope.slice(1)}.${field.name} is undefined`)
  }
  message.extension = linkExtensions(message.extension, scope, resolve)
  for (const nested of message.nestedType) linkMessage(nested, scope, resolve)
}

/** Returns false if the field's type is undefined. */
function linkField(field: FieldDescriptorProto, scope: string, resolve: Resolve): boolean {
  if (field.typeName === '') return true
  const found = resolve(field.typeName, scope)
  if (found === undefined) return false
  field.typeName = found.typeName
  if (field.type !== FieldType.GROUP) field.type = found.type
  return true
}

/** Drops extensions that depend on a missing import. Records decode without them. */
const linkExtensions = (
  extensions: readonly FieldDescriptorProto[],
  scope: string,
  resolve: Resolve,
): FieldDescriptorProto[] =>
  extensions.filter(extension => {
    extension.extendee = resolve(extension.extendee, scope)?.typeName ?? ''
    return extension.extendee !== '' && linkField(extension, scope, resolve)
  })
