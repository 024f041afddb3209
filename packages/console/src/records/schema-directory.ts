/** Loads schemas from `console.schema.dir`. */
import { existsSync } from 'node:fs'
import { readdir, readFile, stat } from 'node:fs/promises'
import { join } from 'node:path'
import { formatSize } from '@trimaran/diagnostics/format'
import { decodeSchemaFile } from '@trimaran/registry/record-schemas'
import { MissingReferenceError, SchemaError, type SchemaSource } from '@trimaran/schema/format'
import { parseDescriptorSet } from '@trimaran/schema/protobuf-decoder'
import { ElementBudget } from '@trimaran/schema/protobuf-limits'
import { parseFile } from '@trimaran/schema/protobuf-parser'
import { parseRecordSchema, referencesMax, type Schema, schemaBytesMax } from './record-schema.ts'

const unreadable = (source: string) => (error: NodeJS.ErrnoException) => {
  throw new SchemaError(`${source} cannot be read (${error.code})`)
}

/**
 * Looks for NAME.EXTENSION and NAME@package.Message.EXTENSION. The untrusted name is only compared
 * with the directory listing, never used to build a path.
 */
export async function loadFromDirectory(directory: string, name: string): Promise<Schema | null> {
  const found = (await readdir(directory).catch(unreadable('console.schema.dir')))
    .map(file => /^([^@]+)(?:@(.+))?\.(avsc|desc|binpb|proto)$/.exec(file))
    .filter(match => match !== null)
    .filter(match => match[1] === name)
  // Prefer a compiled descriptor set to a `.proto` file, whose imports may not be in the directory.
  const [file, , messageName] = found.find(match => match[3] !== 'proto') ?? found[0] ?? []
  if (file === undefined) return null
  const schema = await loadFile(directory, file)
  if (schema.format !== 'protobuf' || messageName === undefined) return schema
  const message = schema.files.registry.getMessage(messageName)
  if (message === undefined)
    throw new SchemaError(`${file} does not define the Protobuf message type ${messageName}`)
  return { ...schema, message }
}

const schemaError = (message: string): Error => new SchemaError(message)

async function loadFile(directory: string, file: string): Promise<Schema> {
  const bytes = await readSchemaFile(directory, file)
  if (/\.(?:desc|binpb)$/.test(file))
    return { format: 'protobuf', files: parseDescriptorSet(bytes) }
  const text = decodeSchemaFile(bytes, file, schemaError)
  const isAvro = file.endsWith('.avsc')
  try {
    return isAvro
      ? parseRecordSchema('AVRO', text, [])
      : parseRecordSchema('PROTOBUF', text, await readImports(directory, file, text))
  } catch (error) {
    if (!(error instanceof MissingReferenceError)) throw error
    const fix = isAvro
      ? `define it in ${file}`
      : `add ${error.referenceName.slice(0, 200)} to console.schema.dir`
    throw new SchemaError(`${error.problem}; ${fix}`, { cause: error })
  }
}

async function readSchemaFile(directory: string, file: string): Promise<Buffer> {
  const path = join(directory, file)
  const { size } = await stat(path).catch(unreadable(file))
  if (size > schemaBytesMax)
    throw new SchemaError(`${file} is larger than ${formatSize(schemaBytesMax)}`)
  return readFile(path).catch(unreadable(file))
}

/** Returns the transitive imports of a `.proto` file in dependency order. */
async function readImports(
  directory: string,
  mainFile: string,
  mainText: string,
): Promise<SchemaSource['references']> {
  const seen = new Set<string>()
  const imports: { name: string; text: string }[] = []
  const visit = async (file: string, source: string): Promise<void> => {
    for (const name of importPaths(file, source)) {
      if (name.split(/[/\\]/).includes('..'))
        throw new SchemaError(
          `${file} has an import with ".."; use a path within console.schema.dir`,
        )
      // Skip a missing import: it may be built in, or define only options. If a type from it is
      // needed, linking the schema reports the error.
      if (seen.has(name) || !existsSync(join(directory, name))) continue
      if (seen.add(name).size > referencesMax)
        throw new SchemaError(`${mainFile} has more than ${referencesMax} imports`)
      const text = decodeSchemaFile(await readSchemaFile(directory, name), name, schemaError)
      await visit(name, text)
      imports.push({ name, text })
    }
  }
  await visit(mainFile, mainText)
  return imports
}

function importPaths(file: string, text: string): string[] {
  try {
    return parseFile(text, new ElementBudget(), false).proto.dependency
  } catch (error) {
    if (!(error instanceof SchemaError)) throw error
    throw new SchemaError(`${file} is invalid: ${error.message}`, { cause: error })
  }
}
