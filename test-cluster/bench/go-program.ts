import { execFile } from 'node:child_process'
import { join } from 'node:path'
import { promisify } from 'node:util'
import type { BenchContext } from './measurement.ts'

/** Builds a load that is written with franz-go, and returns the path of the program. */
export async function buildGoProgram(
  { root, directory }: BenchContext,
  name: string,
): Promise<string> {
  const program = join(directory, `franz-go-${name}`)
  const cwd = join(root, 'test-cluster', 'compat', 'clients', 'go')
  await promisify(execFile)('go', ['build', '-o', program, `./${name}`], { cwd })
  return program
}
