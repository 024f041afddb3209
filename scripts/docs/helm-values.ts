import { code, codeList, escapeText, readSource, type Regions, table } from './markdown.ts'

interface Schema {
  readonly $ref?: string
  readonly type?: string | readonly string[]
  readonly enum?: readonly unknown[]
  readonly const?: unknown
  readonly anyOf?: readonly Schema[]
  readonly description?: string
  readonly items?: Schema
  readonly properties?: Readonly<Record<string, Schema>>
  readonly additionalProperties?: Schema | boolean
  readonly definitions?: Readonly<Record<string, Schema>>
}

/** Reads defaults and their comments. Only nested mappings with one-line values are supported. */
export function parseValues(yaml: string): Map<string, { value: string; comment: string }> {
  const values = new Map<string, { value: string; comment: string }>()
  let path: string[] = []
  let comments: string[] = []
  for (const line of yaml.split('\n')) {
    if (line.trimStart().startsWith('#')) {
      comments.push(line.replace(/^ *# ?/, ''))
      continue
    }
    if (line !== '') {
      const [, indent = '', key, value = ''] = /^( *)(\w+): ?(.*)$/.exec(line) ?? []
      if (key === undefined) throw new Error(`unsupported syntax in values.yaml: ${line}`)
      path = [...path.slice(0, indent.length / 2), key]
      values.set(path.join('.'), { value, comment: comments.join(' ') })
    }
    comments = []
  }
  return values
}

export function helmRegions(): Regions {
  const chart = JSON.parse(readSource('deploy/helm/trimaran/values.schema.json')) as Schema
  const values = parseValues(readSource('deploy/helm/trimaran/values.yaml'))
  const resolve = (schema: Schema): Schema =>
    chart.definitions?.[schema.$ref?.replace('#/definitions/', '') ?? ''] ?? schema

  function typeText(schema: Schema): string {
    const { anyOf, type = [], const: only, enum: choices } = resolve(schema)
    if (only !== undefined) return code(String(only))
    if (choices !== undefined) return codeList(choices.map(String))
    return (anyOf?.map(typeText) ?? [type].flat()).join(' or ')
  }

  function rowsBelow(prefix: string, schema: Schema): string[][] {
    const { properties, additionalProperties: entry, items } = resolve(schema)
    if (typeof entry === 'object') return rowsBelow(`${prefix}*.`, entry)
    if (items !== undefined) return rowsBelow(`${prefix.slice(0, -1)}[].`, items)
    if (properties !== undefined)
      return Object.entries(properties).flatMap(([key, child]) =>
        buildValueRows(prefix + key, child),
      )
    // The schema does not describe Kubernetes objects, but their defaults belong in the table.
    return [...values.keys()]
      .filter(path => path.startsWith(prefix) && !path.includes('.', prefix.length))
      .flatMap(path => buildValueRows(path, {}))
  }

  function buildValueRows(path: string, schema: Schema): string[][] {
    const { value = '', comment = schema.description ?? '' } = values.get(path) ?? {}
    const children = rowsBelow(`${path}.`, schema)
    if (children.length > 0 && value === '' && comment === '') return children
    return [[code(path), typeText(schema), value && code(value), escapeText(comment)], ...children]
  }

  return { values: table(['Value', 'Type', 'Default', 'Description'], rowsBelow('', chart)) }
}
