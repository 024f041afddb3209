/**
 * Builds docs/reference/api-report.md, which holds the signature of every export. The report omits
 * comments, private members and the bundler's chunk names, so it changes only with the types.
 */
import {
  type Declaration,
  moduleLoader,
  nameOf,
  type SyntaxNode,
  type Target,
} from './declarations.ts'

const introduction = `# API report

The signatures of everything that the \`trimaran\` package exports. [Exports](exports.md) describes
each name. \`npm run package\` generates this page, and \`npm run check\` fails if it is out of date.
`

const supportingIntroduction = `## Supporting types

The signatures above refer to these types, which cannot be imported by name. Internal classes and
the schemas of Kafka's requests are omitted.
`

interface Edit {
  readonly start: number
  readonly end: number
  readonly text: string
}

/** In these positions an identifier is a member, parameter or label, and not a reference. */
function isReference(parent: SyntaxNode, property: string): boolean {
  if (property === 'key' || property === 'property') return parent['computed'] === true
  return !['params', 'parameters', 'argument', 'right', 'label', 'name', 'parameterName'].includes(
    property,
  )
}

const isPrivate = ({ accessibility, key }: SyntaxNode): boolean =>
  accessibility === 'private' || (key as SyntaxNode | undefined)?.type === 'PrivateIdentifier'

/** Expanding unexported classes would pull in the whole broker, and `apis` every wire schema. */
const isImplementation = ({ name, statements }: Declaration): boolean =>
  ['apis', 'privateApis', 'controllerCalls'].includes(name) ||
  statements.some(({ type }) => type === 'ClassDeclaration')

class Printer {
  /** Declarations that the printed signatures refer to, and that no entry point exports. */
  readonly supporting = new Set<Declaration>()
  readonly #publicNames: ReadonlyMap<Target, string>

  constructor(publicNames: ReadonlyMap<Target, string>) {
    this.#publicNames = publicNames
  }

  print(declaration: Declaration): string {
    return declaration.statements.map(each => this.#printStatement(declaration, each)).join('\n')
  }

  #printStatement({ module }: Declaration, statement: SyntaxNode): string {
    const edits: Edit[] = module.comments
      .filter(({ start, end }) => start >= statement.start && end <= statement.end)
      .map(({ start, end }) => ({ start, end, text: '' }))
    const visit = (node: SyntaxNode, mayBeReference: boolean): void => {
      if (isPrivate(node)) return void edits.push({ start: node.start, end: node.end, text: '' })
      const target =
        node.type === 'Identifier' && mayBeReference ? module.resolve(nameOf(node)) : undefined
      if (target !== undefined) {
        const end = node.start + nameOf(node).length
        edits.push({ start: node.start, end, text: this.#referTo(target) })
      }
      for (const [property, value] of Object.entries(node))
        for (const child of [value].flat() as (SyntaxNode | null)[])
          if (typeof child?.type === 'string') visit(child, isReference(node, property))
    }
    visit(statement, false)
    let text = ''
    let position = statement.start
    for (const edit of edits.toSorted((a, b) => a.start - b.start)) {
      if (edit.start < position) continue
      text += module.text.slice(position, edit.start) + edit.text
      position = edit.end
    }
    return (text + module.text.slice(position, statement.end))
      .replace(/^declare /, '')
      .replaceAll(/\b([A-Za-z]\w*)\$\d+\b/g, '$1')
      .replaceAll(/\s*\n(?=[ \t]*\S)/g, '\n')
  }

  #referTo(target: Target): string {
    if ('from' in target) return target.name
    const publicName = this.#publicNames.get(target)
    if (publicName === undefined && !isImplementation(target)) this.supporting.add(target)
    return publicName ?? target.name
  }
}

const codeBlock = (parts: readonly string[]): string => `\`\`\`ts\n${parts.join('\n\n')}\n\`\`\`\n`

/** `entries` maps each import specifier, such as `trimaran/client`, to its declaration file. */
export function apiReport(directory: string, entries: ReadonlyMap<string, string>): string {
  const load = moduleLoader(directory)
  const exports = [...entries].flatMap(([specifier, file]) =>
    load(file).exportedNames.map(name => ({
      specifier,
      name,
      target: load(file).resolveExport(name),
    })),
  )
  // A declaration is printed at its first export. Its other exports refer to that one.
  const findFirstExport = (target: Target) => exports.find(each => each.target === target)
  const printer = new Printer(
    new Map(
      exports
        .toReversed()
        .map(({ target, name }) => [target, name === 'default' ? target.name : name]),
    ),
  )
  const printExport = (each: (typeof exports)[number]): string => {
    const { name, target } = each
    const reexport = (original: string, from: string): string =>
      `export { ${original === name ? name : `${original} as ${name}`} } from "${from}";`
    if ('from' in target) return reexport(target.name, target.from)
    const first = findFirstExport(target) ?? each
    if (first !== each) return reexport(first.name, first.specifier)
    if (name === 'default') return `${printer.print(target)}\nexport default ${target.name};`
    return printer.print(target).replaceAll(/^(?=\w)/gm, 'export ')
  }
  const sections = [...entries.keys()].map(specifier => {
    const printed = exports.filter(each => each.specifier === specifier).map(printExport)
    return `## \`${specifier}\`\n\n${codeBlock(printed.length > 0 ? printed : ['export {};'])}`
  })
  // Printing a supporting type can add more of them, which the iteration then visits too.
  const supporting = Array.from(printer.supporting, each => `${each.name} ${printer.print(each)}`)
  const sorted = [...new Set(supporting)].toSorted().map(each => each.replace(/^\S+ /, ''))
  return [introduction, ...sections, supportingIntroduction, codeBlock(sorted)].join('\n')
}
