/** Parses and validates a cluster file, and reports each mistake with its line. */
import * as v from 'valibot'
import * as yaml from 'yaml'
import { printable } from '@trimaran/common/printable'
import { UsageError } from '@trimaran/common/tool'
import { FileMistake, toDesiredState, type DesiredState, type Path } from './desired-state.ts'
import { clusterFile, isMapping } from './file-schema.ts'

export interface ParsedFile {
  readonly desired: DesiredState
  /** Returns `FILE:LINE` for a value, or for its closest ancestor that the file has. */
  readonly locate: (path: Path) => string
}

/** Allows for about 300,000 rules. The parser needs about 100 bytes of memory per character. */
const charactersMax = 20_000_000
/** Aliases multiply the values of a file. It takes about a second to convert this many. */
const valuesMax = 5_000_000
/** The format has six levels. The limit also ends an alias that contains itself. */
const depthMax = 20

/** Common causes of an error that the parser's message does not reveal. */
const syntaxHints = [
  [/\u00a0/, 'Replace the non-breaking space in this line.'],
  [/^\s*```/, 'Remove the Markdown code fence.'],
  [/(?:^|[\s[,])\*(?!\w)/, 'Put text that starts with * in quotes.'],
] as const

/** The parser's messages for these errors repeat the source text, which may be a password. */
const messagesWithoutSource: Partial<Record<yaml.ErrorCode, string>> = {
  BAD_DIRECTIVE: 'A directive is not supported',
  BAD_DQ_ESCAPE: 'An escape sequence is invalid. Put text that has a backslash in single quotes',
  BAD_SCALAR_START: 'A value starts with a reserved character. Put it in quotes',
  TAG_RESOLVE_FAILED: 'Tags are not supported. Put text that starts with ! in quotes',
  UNEXPECTED_TOKEN:
    'This line has unexpected text. Check its indentation, and quote text that starts with a symbol',
}

/** Keeps numbers such as 007 and 9223372036854775807 as they were written. */
function toScalar({ value, type, tag }: yaml.Scalar): unknown {
  if (type !== 'PLAIN' || tag !== undefined || typeof value !== 'string') return value
  if (/^(?:|~|null|Null|NULL)$/.test(value)) return null
  if (/^(?:true|false)$/i.test(value)) return /^t/i.test(value)
  return /^-?\d/.test(value) && String(Number(value)) === value ? Number(value) : value
}

/**
 * The library's own conversion searches the document for every alias, and its check for duplicate
 * keys is quadratic.
 */
function toPlainValue(root: unknown, fail: (node: unknown, problem: string) => never): unknown {
  const anchors = new Map<string, unknown>()
  const targets = new Map<yaml.Alias, unknown>()
  let count = 0
  function convertMapping({ items }: yaml.YAMLMap, depth: number) {
    const [own, merged] = [new Map<string, unknown>(), [] as [string, unknown][]]
    for (const { key, value } of items) {
      if (!yaml.isScalar<string>(key)) return fail(key, 'A key must be text.')
      // YAML reads { cleanup.policy: compact,delete } as having a key "delete" without a value.
      if (value === null)
        fail(key, 'A key has no value. Put a space after ":", and quote text that has a comma.')
      const converted = convert(value, depth)
      if (own.has(key.value)) fail(key, `The key "${key.value}" is listed twice.`)
      if (key.value !== '<<' || key.type !== 'PLAIN') own.set(key.value, converted)
      else
        for (const each of [converted].flat().toReversed())
          merged.push(...Object.entries(isMapping(each) ? each : fail(key, '<< needs a mapping.')))
    }
    return Object.fromEntries(merged.length === 0 ? own : [...merged, ...own])
  }
  function convert(node: unknown, depth: number): unknown {
    if (++count > valuesMax || depth > depthMax)
      fail(node, `The file expands to over ${valuesMax} values or ${depthMax} levels.`)
    if (yaml.isAlias(node)) {
      if (!targets.has(node)) targets.set(node, anchors.get(node.source))
      const target = targets.get(node)
      return convert(target ?? fail(node, 'This alias has no anchor.'), depth + 1)
    }
    if (!yaml.isNode(node)) return null
    // An alias visits its target again, which must not revive an anchor that was redefined since.
    const { anchor } = node
    if (anchor !== undefined && offsetOf(node) >= offsetOf(anchors.get(anchor)))
      anchors.set(anchor, node)
    if (yaml.isMap(node)) return convertMapping(node, depth + 1)
    return yaml.isSeq(node)
      ? node.items.map(item => convert(item, depth + 1))
      : toScalar(node as yaml.Scalar)
  }
  return convert(root, 0)
}

const offsetOf = (node: unknown): number => (yaml.isNode(node) ? (node.range?.[0] ?? 0) : 0)

/** A plan can have a conflict for every topic, so a lookup must not search the whole mapping. */
const pairsByKey = new WeakMap<yaml.YAMLMap, Map<unknown, yaml.Pair>>()

const findPair = (node: yaml.YAMLMap, key: unknown): yaml.Pair | undefined =>
  pairsByKey
    .getOrInsertComputed(
      node,
      () => new Map(node.items.map(pair => [(pair.key as yaml.Scalar).value, pair])),
    )
    .get(key)

function findOffset(root: unknown, path: Path): number {
  let [node, offset] = [root, offsetOf(root)]
  for (const step of path) {
    if (!yaml.isCollection(node)) break
    const item = yaml.isMap(node) ? findPair(node, step) : node.items[Number(step)]
    if (item === undefined) break
    offset = offsetOf(yaml.isPair(item) ? item.key : item)
    node = yaml.isPair(item) ? item.value : item
  }
  return offset
}

function toMistake(issue: v.BaseIssue<unknown>, parent: Path = []): FileMistake {
  const path = [...parent, ...(issue.path?.map(({ key }) => key as string | number) ?? [])]
  // A union of one value and a list has the default message, and one issue for each alternative.
  const alternative = issue.issues?.at(Array.isArray(issue.input) ? -1 : 0)
  return alternative !== undefined && issue.message.startsWith('Invalid')
    ? toMistake(alternative, path)
    : new FileMistake(path, issue.message)
}

/** Throws a `FileMistake` unless the value has the format of a cluster file. */
export function validateFile(value: unknown): DesiredState {
  const result = v.safeParse(clusterFile, value, { abortEarly: true })
  if (!result.success) throw toMistake(result.issues[0])
  return toDesiredState(result.output)
}

/** Throws a `UsageError` that starts with `FILE:LINE`. */
export function parseClusterFile(fileName: string, text: string): ParsedFile {
  if (text.length > charactersMax)
    throw new UsageError(`${fileName} has more than ${charactersMax} characters. Split it.`)
  const lineCounter = new yaml.LineCounter()
  const source = text.replaceAll(/\r\n?/g, '\n')
  const { contents, errors, warnings } = yaml.parseDocument(source, {
    schema: 'failsafe',
    resolveKnownTags: false,
    uniqueKeys: false,
    prettyErrors: false,
    lineCounter,
  })
  const position = (offset: number): string =>
    `${fileName}:${Math.max(lineCounter.linePos(offset).line, 1)}`
  const fail = (offset: number, problem: string): never => {
    const line = source.split('\n')[lineCounter.linePos(offset).line - 1] ?? ''
    const hint = syntaxHints.find(([pattern]) => pattern.test(line))?.[1] ?? ''
    throw new UsageError(printable(`${position(offset)}: ${problem} ${hint}`.trim()))
  }
  for (const { code, pos, message } of [...errors, ...warnings]) {
    if (code === 'MULTIPLE_DOCS') fail(pos[0], 'The file must be a single YAML document.')
    fail(pos[0], `Invalid YAML: ${messagesWithoutSource[code] ?? message}.`)
  }
  const value = toPlainValue(contents, (node, problem) => fail(offsetOf(node), problem))
  // A file that lost its content must not look like a cluster without drift.
  if (value === null) fail(0, 'The file is empty. Create one with trimaran export.')
  try {
    return { desired: validateFile(value), locate: path => position(findOffset(contents, path)) }
  } catch (error) {
    if (!(error instanceof FileMistake)) throw error
    return fail(findOffset(contents, error.path), error.message)
  }
}
