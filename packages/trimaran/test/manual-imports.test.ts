import { globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'

const root = join(import.meta.dirname, '../../..')
const pages = globSync(['README.md', 'docs/{start,testing,operate,reference}/*.md'], { cwd: root })
const manual = pages.map(page => readFileSync(join(root, page), 'utf8')).join('\n')

const namesImportedFrom = (specifier: string): string[] =>
  [...manual.matchAll(/import \{([^}]+)\} from '([^']+)'/g)]
    .filter(match => match[2] === specifier)
    .flatMap(match => match[1].split(',').map(name => name.trim()))
    .filter(name => name !== '' && !name.startsWith('type '))

test.each([
  ['trimaran', 'index'],
  ['trimaran/client', 'client'],
])('%s exports every name that the manual imports from it', async (specifier, file) => {
  const names = namesImportedFrom(specifier)
  expect(names).not.toEqual([])
  expect(Object.keys(await import(`../src/${file}.ts`))).toEqual(expect.arrayContaining(names))
})
