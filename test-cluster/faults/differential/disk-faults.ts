import { join } from 'node:path'
import { runOk } from '../../support/run.ts'

/** Compiles disk-faults.c into `directory`, and returns the value for LD_PRELOAD. */
export async function buildDiskFaults(directory: string): Promise<string> {
  const library = join(directory, 'disk-faults.so')
  const source = join(import.meta.dirname, 'disk-faults.c')
  await runOk('cc', ['-std=c23', '-shared', '-fPIC', '-o', library, source, '-ldl'])
  return library
}
