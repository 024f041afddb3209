/**
 * Finds the patterns that an item matches, without comparing it to each one. An object in a pattern
 * matches any object that has its fields. All other values must be equal.
 */
import { fingerprint, isStruct, type Struct } from './fingerprint.ts'

type Path = readonly string[]

interface Leaf {
  readonly path: Path
  /** An empty object requires any object, and `undefined` requires that the field is absent. */
  readonly requires: 'value' | 'object' | 'absence'
}

/** The patterns that have the same leaves, by the fingerprint of their values. */
interface Shape {
  readonly leaves: readonly Leaf[]
  readonly positions: Map<string, number>
  /** The position of the first pattern. */
  readonly first: number
}

/** A trie of paths. Each shape is stored under one path that a matching item must have. */
interface PathNode {
  readonly shapes: Shape[]
  readonly children: Map<string, PathNode>
}

/** With more names than this, listing an item's own fields is faster than trying each name. */
const probedNamesMax = 32

function leavesOf(value: unknown, path: Path = [], leaves: Leaf[] = []): Leaf[] {
  if (isStruct(value)) {
    const names = Object.keys(value).sort()
    if (names.length === 0 && path.length > 0) leaves.push({ path, requires: 'object' })
    for (const name of names) leavesOf(value[name], [...path, name], leaves)
  } else leaves.push({ path, requires: value === undefined ? 'absence' : 'value' })
  return leaves
}

export const valueAt = (item: unknown, path: Path): unknown =>
  path.reduce((value, name) => (value as Struct | null | undefined)?.[name], item)

/** Header names often contain dots. */
export const splitPath = (path: string): string[] =>
  path.startsWith('headers.') ? ['headers', path.slice('headers.'.length)] : path.split('.')

export function withField(item: unknown, [name, ...rest]: Path, value: unknown): unknown {
  if (name === undefined) return value
  const parent = isStruct(item) ? item : {}
  return { ...parent, [name]: withField(parent[name], rest, value) }
}

const fingerprintAt = (item: unknown, leaves: readonly Leaf[]): string =>
  fingerprint(
    leaves.map(({ path, requires }) =>
      requires === 'object' ? isStruct(valueAt(item, path)) : valueAt(item, path),
    ),
  )

/** An instance of a class, such as an ORM's row, may inherit its fields as getters. */
const isPlain = (value: unknown): boolean =>
  Object.getPrototypeOf(Object.getPrototypeOf(value) ?? Object.prototype) === null

function candidateShapes(
  { shapes, children }: PathNode,
  value: unknown,
  found: Shape[] = [],
): Shape[] {
  if (value === undefined) return found
  for (const shape of shapes) found.push(shape)
  if (value === null) return found
  const isListed = children.size > probedNamesMax && isPlain(value)
  for (const name of isListed ? Object.getOwnPropertyNames(value) : children.keys()) {
    const child = children.get(name)
    if (child !== undefined) candidateShapes(child, (value as Struct)[name], found)
  }
  return found
}

/** Reports a pattern that is skipped: it requires nothing, or repeats the one at `original`. */
export type OnAmbiguous = (at: number, original?: number) => void

export class PatternIndex {
  readonly #root: PathNode = { shapes: [], children: new Map() }
  readonly #shapes = new Map<string, Shape>()

  constructor(patterns: readonly unknown[], onAmbiguous: OnAmbiguous) {
    for (const [at, pattern] of patterns.entries()) {
      const leaves = leavesOf(pattern)
      if (leaves.every(({ requires }) => requires === 'absence')) {
        onAmbiguous(at)
        continue
      }
      const { positions } = this.#shapeOf(leaves, at)
      const id = fingerprintAt(pattern, leaves)
      if (positions.has(id)) onAmbiguous(at, positions.get(id))
      else positions.set(id, at)
    }
  }

  /** Returns the positions of the matching patterns, those with the most fields first. */
  matches(item: unknown): number[] {
    return candidateShapes(this.#root, item)
      .sort((a, b) => b.leaves.length - a.leaves.length || a.first - b.first)
      .map(({ leaves, positions }) => positions.get(fingerprintAt(item, leaves)))
      .filter(at => at !== undefined)
  }

  #shapeOf(leaves: readonly Leaf[], first: number): Shape {
    const id = JSON.stringify(leaves)
    const known = this.#shapes.get(id)
    if (known !== undefined) return known
    const shape: Shape = { leaves, positions: new Map(), first }
    this.#shapes.set(id, shape)
    // If IDs are field names, each pattern has its own shape. The least used path separates them.
    leaves
      .filter(({ requires }) => requires !== 'absence')
      .map(({ path }) => this.#nodeAt(path).shapes)
      .reduce((fewest, shapes) => (shapes.length < fewest.length ? shapes : fewest))
      .push(shape)
    return shape
  }

  #nodeAt(path: Path): PathNode {
    return path.reduce(({ children }, name) => {
      const child = children.get(name) ?? { shapes: [], children: new Map() }
      children.set(name, child)
      return child
    }, this.#root)
  }
}
