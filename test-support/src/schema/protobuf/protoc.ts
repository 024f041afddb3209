import { execFileSync, spawnSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { createFileRegistry, fromBinary, toBinary, toJson } from '@bufbuild/protobuf'
import { FileDescriptorProtoSchema, FileDescriptorSetSchema } from '@bufbuild/protobuf/wkt'
import { descriptorOf } from './schemas.ts'

export const hasProtoc = spawnSync('protoc', ['--version']).status === 0

/** Descriptors are compared as JSON, because a custom option has many valid encodings. */
export function runProtoc(directory: string, path: string, output: string) {
  const args = ['-I.', '--include_imports', '-o', output, path]
  execFileSync('protoc', args, { cwd: directory, stdio: 'pipe' })
  const set = fromBinary(FileDescriptorSetSchema, readFileSync(output))
  const registry = createFileRegistry(set)
  const asJson = file => ({ ...toJson(FileDescriptorProtoSchema, file, { registry }), name: path })
  const asBase64 = file => Buffer.from(toBinary(FileDescriptorProtoSchema, file)).toString('base64')
  return {
    json: asJson(set.file.at(-1)),
    serialized: asBase64(set.file.at(-1)),
    imports: Object.fromEntries(set.file.slice(0, -1).map(file => [file.name, asBase64(file)])),
    jsonOf: schema => asJson(descriptorOf(schema)),
  }
}
