/** Builds docs/reference/exports.md: every export, with the first sentence of its doc comment. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { toEntryFileName, publicEntries } from './entries.ts'

interface Declared {
  readonly kind: string
  /** The first sentence of the doc comment, or an empty string if there is none. */
  readonly summary: string
}

const declaration =
  /(?:\/\*\*((?:(?!\*\/)[^])*)\*\/\s*)?^(?:export )?(?:declare )?(?:abstract )?(class|interface|type|function|const) (\w+)/gm

const firstSentence = (comment: string): string =>
  /^.*?\.(?=\s|$)|^.*$/.exec(comment.replace(/\s*\n\s*\*\s?/g, ' ').trim())?.[0] ?? ''

/** Follows imports to a declaration, because several modules may declare the same name. */
function findDeclaration(directory: string, file: string, local: string): Declared | undefined {
  const read = (name: string): string => readFileSync(join(directory, `${name}.d.ts`), 'utf8')
  const text = read(file)
  const localDeclarations = [...text.matchAll(declaration)]
    .filter(([, , , name]) => name === local)
    .map(([, comment = '', kind = '']) => ({ kind, summary: firstSentence(comment) }))
  if (localDeclarations.length > 0)
    return localDeclarations.find(({ summary }) => summary !== '') ?? localDeclarations[0]
  for (const [, list = '', from = ''] of text.matchAll(
    /^import \{([^}]*)\} from "\.\/(.*)\.js"/gm,
  )) {
    const imported = list
      .split(',')
      .map(each => each.trim().split(' as '))
      .find(names => names.at(-1) === local)
    const source = imported && exportedBy(read(from)).find(({ name }) => name === imported[0])
    if (source !== undefined) return findDeclaration(directory, from, source.local)
  }
  return undefined
}

/** Reads both `export { A, type B, C as D }` and `export declare class E`. */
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
  summary: name === 'expect' ? 'Re-exported from the test runner.' : '',
})

const introduction = `# Exports

Every name that the \`trimaran\` package exports. See
[Test clusters](/docs/testing/test-clusters.md) for examples, and the package's type declarations
for signatures. Enumerations in results, such as error codes and event kinds, can gain values in any
release.
`

/** Returns the page, the names that lack a doc comment, and the number of exports. */
export function exportsPage(directory: string): {
  readonly page: string
  readonly missing: string[]
  readonly exportCount: number
} {
  const missing: string[] = []
  let exportCount = 0
  const sections = [...publicEntries().keys()].map(subpath => {
    const text = readFileSync(join(directory, `${toEntryFileName(subpath)}.d.ts`), 'utf8')
    const rows = exportedBy(text)
      .toSorted((a, b) => (a.name < b.name ? -1 : 1))
      .map(({ name, local }) => {
        const { kind, summary } =
          findDeclaration(directory, toEntryFileName(subpath), local) ?? reexported(name)
        if (summary === '') missing.push(`${subpath}: ${name}`)
        return `| \`${name}\` | ${kind} | ${summary.replaceAll('|', '\\|')} |`
      })
    exportCount += rows.length
    const heading = `## \`trimaran${subpath.slice(1)}\``
    return [heading, '', '| Name | Kind | Description |', '|---|---|---|', ...rows].join('\n')
  })
  return { page: `${introduction}\n${sections.join('\n\n')}\n`, missing, exportCount }
}
