/** Builds docs/reference/exports.md, which lists every exported name with the beginning of its docstring. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileOf, publicEntries } from './entries.ts'

interface Declared {
  readonly kind: string
  /** The first sentence of the docstring, or an empty string if there is none. */
  readonly words: string
}

const declaration =
  /(?:\/\*\*((?:(?!\*\/)[^])*)\*\/\s*)?^(?:export )?(?:declare )?(?:abstract )?(class|interface|type|function|const) (\w+)/gm

const firstSentence = (comment: string): string =>
  /^.*?\.(?=\s|$)|^.*$/.exec(comment.replace(/\s*\n\s*\*\s?/g, ' ').trim())?.[0] ?? ''

/** Follows imports to the declaration of a name: several modules may declare the same one, such as `test`. */
function declarationOf(directory: string, file: string, local: string): Declared | undefined {
  const read = (name: string): string => readFileSync(join(directory, `${name}.d.ts`), 'utf8')
  const text = read(file)
  const own = [...text.matchAll(declaration)]
    .filter(([, , , name]) => name === local)
    .map(([, comment = '', kind = '']) => ({ kind, words: firstSentence(comment) }))
  if (own.length > 0) return own.find(({ words }) => words !== '') ?? own[0]
  for (const [, list = '', from = ''] of text.matchAll(
    /^import \{([^}]*)\} from "\.\/(.*)\.js"/gm,
  )) {
    const imported = list
      .split(',')
      .map(each => each.trim().split(' as '))
      .find(names => names.at(-1) === local)
    const source = imported && exportedBy(read(from)).find(({ name }) => name === imported[0])
    if (source !== undefined) return declarationOf(directory, from, source.local)
  }
  return undefined
}

/** Returns the names that a module exports, by `export { A, type B, C as D }` or `export declare class E`. */
function exportedBy(text: string): { readonly name: string; readonly local: string }[] {
  const listed = [...text.matchAll(/^export (?:type )?\{([^}]*)\}/gm)].flatMap(([, list = '']) =>
    list.split(',').map(each => each.trim().replace(/^type /, '')),
  )
  const inPlace = [
    ...text.matchAll(
      /^export (?:declare )?(?:abstract )?(?:class|interface|type|function|const) (\w+)/gm,
    ),
  ]
  return [...listed.filter(each => each !== ''), ...inPlace.map(([, name = '']) => name)].map(
    each => {
      const [local = '', name = local] = each.split(' as ')
      return { name, local }
    },
  )
}

/** Describes a name that the package re-exports from the test runner. */
const reexported = (name: string): Declared => ({
  kind: 'const',
  words: name === 'expect' ? 'That of the test runner.' : '',
})

const introduction = `# Exports

Every name that the package \`trimaran\` exports. Names are added in later releases, and none is taken away. [Testing](/docs/testing/test-clusters.md) shows
the usual ones at work.
`

/** Returns the page and the names that lack a docstring. */
export function exportsPage(directory: string): {
  readonly page: string
  readonly missing: string[]
} {
  const missing: string[] = []
  const sections = [...publicEntries().keys()].map(subpath => {
    const text = readFileSync(join(directory, `${fileOf(subpath)}.d.ts`), 'utf8')
    const rows = exportedBy(text)
      .toSorted((a, b) => (a.name < b.name ? -1 : 1))
      .map(({ name, local }) => {
        const { kind, words } = declarationOf(directory, fileOf(subpath), local) ?? reexported(name)
        if (words === '') missing.push(`${subpath}: ${name}`)
        return `| \`${name}\` | ${kind} | ${words.replaceAll('|', '\\|')} |`
      })
    const heading = `## \`trimaran${subpath.slice(1)}\``
    return [heading, '', '| name | kind | |', '|---|---|---|', ...rows].join('\n')
  })
  return { page: `${introduction}\n${sections.join('\n\n')}\n`, missing }
}
