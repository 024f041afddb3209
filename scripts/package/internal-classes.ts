/**
 * Keeps new internals out of the published types. `ClusterNode` leads to most of the broker's
 * classes, so these publish only the members that `released-members.txt` lists. A class that is not
 * listed has no published members. Listed members are deprecated, unless they are supported API.
 */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { parseSync } from 'rolldown/utils'
import { nameOf, type SyntaxNode } from './declarations.ts'

/** The classes of these packages are meant for users, and are published in full. */
const publicPackages = new Set(['chaos', 'client', 'perf', 'testkit', 'trimaran'])
const publicClasses = new Set(['CliError', 'ClusterError', 'Prng'])

/** Programs reach these without passing through a node's internal components, such as `broker`. */
const supportedClasses = new Set([
  'ClusterNode',
  'Counter',
  'DecayingHistogram',
  'Histogram',
  'Journal',
  'Meter',
  'MetricsRegistry',
  'SaslSession',
])
/** The status fields, which are the stable part of a node's internal components. */
const statusMembers = new Set([
  'Broker.state',
  'Broker.status',
  'Controller.metrics',
  'RaftDriver.status',
])

const isSupported = (member: string): boolean =>
  statusMembers.has(member) || supportedClasses.has(member.slice(0, member.indexOf('.')))

export const isInternalPackage = (name: string): boolean => !publicPackages.has(name)

/** Returns the listed members as `Class.member`. */
export function readReleasedMembers(): Set<string> {
  const text = readFileSync(join(import.meta.dirname, 'released-members.txt'), 'utf8')
  const members = new Set<string>()
  let owner = ''
  for (const word of text.replaceAll(/^#.*/gm, '').match(/\S+/g) ?? []) {
    if (word.endsWith(':')) owner = word.slice(0, -1)
    else members.add(`${owner}.${word}`)
  }
  return members
}

interface Range {
  readonly start: number
  readonly end: number
}

function parseClasses(text: string): SyntaxNode[] {
  if (!text.includes('class ')) return []
  const { program, errors } = parseSync('module.d.ts', text)
  if (errors.length > 0) throw new Error(`cannot parse declarations: ${errors[0]?.message}`)
  return (program.body as unknown as SyntaxNode[])
    .map(statement => (statement['declaration'] as SyntaxNode | null | undefined) ?? statement)
    .filter(({ type, id }) => type === 'ClassDeclaration' && !publicClasses.has(nameOf(id)))
}

/** Its range includes the doc comment, and `declarationStart` is the position after that. */
interface Member extends Range {
  readonly name: string
  readonly declarationStart: number
}

interface Edit extends Range {
  readonly text?: string
}

/** `#private` is left out, since it keeps a class nominal. */
function membersOf({ id, body }: SyntaxNode): Member[] {
  const { start, body: members } = body as { start: number; body: SyntaxNode[] }
  return members.flatMap(({ key, computed, start: declarationStart, end }, index) => {
    const { type, property } = key as SyntaxNode
    if (type === 'PrivateIdentifier') return []
    const name = `${nameOf(id)}.${computed ? `[${nameOf(property ?? key)}]` : nameOf(key)}`
    return [{ name, start: members[index - 1]?.end ?? start + 1, declarationStart, end }]
  })
}

/** Lists the members of the internal classes in a declaration file, as `Class.member`. */
export const listClassMembers = (text: string): string[] =>
  parseClasses(text).flatMap(node => membersOf(node).map(({ name }) => name))

/** A class with hidden members may no longer satisfy its `implements` clause. */
function implementsClauseOf(text: string, node: SyntaxNode): Range[] {
  const [first] = node['implements'] as SyntaxNode[]
  if (first === undefined) return []
  const start = text.lastIndexOf('implements', first.start)
  return [{ start, end: (node['body'] as SyntaxNode).start }]
}

/** Editors read only the last doc comment, so the tag goes into an existing one. */
function deprecate(text: string, { start, declarationStart }: Member): Edit[] {
  const comment = text.slice(start, declarationStart).trimEnd()
  if (comment.includes('@deprecated')) return []
  const tag = '@deprecated Internal.'
  if (!comment.endsWith('*/'))
    return [{ start: declarationStart, end: declarationStart, text: `/** ${tag} */\n` }]
  const position = start + comment.length - '*/'.length
  return [{ start: position, end: position, text: `${tag} ` }]
}

/** Removes the members that no release had, and deprecates the other internal ones. */
export function restrictInternalClasses(text: string, released: ReadonlySet<string>): string {
  const editsOf = (member: Member): Edit[] => {
    if (!released.has(member.name)) return [member]
    return isSupported(member.name) ? [] : deprecate(text, member)
  }
  return parseClasses(text)
    .flatMap((node): Edit[] => [
      ...implementsClauseOf(text, node),
      ...membersOf(node).flatMap(editsOf),
    ])
    .reduceRight(
      (rest, edit) => rest.slice(0, edit.start) + (edit.text ?? '') + rest.slice(edit.end),
      text,
    )
}
