/** Event kinds exist only as types, so this reads their declarations as oxfmt formats them. */
import { code, codeList, commentText, readSource, type Regions, table } from './markdown.ts'

const docComment = /\/\*\*(.*?)\*\//gs

function interfaceBody(source: string, name: string): string {
  const body = new RegExp(`interface ${name}\\b[^{]*\\{(.*?)\\n\\}`, 's').exec(source)?.[1]
  if (body === undefined) throw new Error(`interface ${name} was not found`)
  return body
}

/** Returns the top-level properties of an intersection of object types and interfaces. */
function propertiesOf(source: string, type: string): string[] {
  const names: string[] = []
  let depth = 0
  for (const [token] of type.replaceAll(docComment, '').matchAll(/[{}]|\w+\??:|\b[A-Z]\w+/g)) {
    if (token === '{') depth++
    else if (token === '}') depth--
    else if (depth === 1 && token.endsWith(':')) names.push(token.slice(0, -1))
    else if (depth === 0 && token !== 'Record')
      names.push(...propertiesOf(source, `{${interfaceBody(source, token)}}`))
  }
  return names
}

export function eventRows(source: string, interfaceName: string): string[][] {
  // Splitting at the keys leaves each kind's comment at the end of the preceding part.
  const parts = interfaceBody(source, interfaceName).split(/\n {2}'([\w.]+)':/)
  const rows: string[][] = []
  for (let at = 1; at < parts.length; at += 2) {
    const [before = '', kind = '', type = ''] = parts.slice(at - 1)
    const comment = /\n {2}\/\*\*(.*)\*\/$/s.exec(before)?.[1]
    if (comment === undefined) throw new Error(`the event kind ${kind} needs a doc comment`)
    rows.push([code(kind), commentText(comment), codeList(propertiesOf(source, type))])
  }
  return rows
}

export function eventRegions(): Regions {
  const source = ['local', 'replicated']
    .map(name => readSource(`packages/common/src/events/${name}-events.ts`))
    .join('\n')
  const replicated = eventRows(source, 'ReplicatedFacts')
  const local = [...eventRows(source, 'LocalFacts'), ...eventRows(source, 'QuorumFacts')]
  if (replicated.length + local.length !== source.match(/^ {2}'[\w.]+':/gm)?.length)
    throw new Error('an event kind is declared in an interface that this generator does not read')
  const header = ['Kind', 'Description', 'Facts']
  return { replicated: table(header, replicated), local: table(header, local) }
}
