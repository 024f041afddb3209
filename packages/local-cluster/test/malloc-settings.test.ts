import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { mallocSettings } from '../src/processes/processes.ts'

test('nodes have the same malloc settings in a container as in a local cluster', () => {
  const path = join(import.meta.dirname, '../../../deploy/Dockerfile')
  const inImage = readFileSync(path, 'utf8').matchAll(/(MALLOC_\w+)=(\S+)/g)
  expect(Object.fromEntries([...inImage].map(([, name, value]) => [name, value]))).toEqual(
    mallocSettings,
  )
})
