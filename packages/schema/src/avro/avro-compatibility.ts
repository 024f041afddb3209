/**
 * Decides whether a reader's schema can read all data written with a writer's schema. The results
 * match Apache Avro's `SchemaCompatibility`.
 *
 * Named types form cycles and chains of any length, so the check does not recurse. It builds the
 * graph of type pairs that depend on each other, and propagates failures from the pairs that have a
 * conflict. Pairs that no failure reaches are compatible.
 */
import type { Incompatibility } from '../format.ts'
import { type Conflict, explainConflict } from './avro-conflicts.ts'
import { StepBudget } from './avro-limits.ts'
import { describePath, type Path, rootPath } from './avro-messages.ts'
import {
  type AvroType,
  type EnumType,
  isNamed,
  qualifyName,
  type RecordType,
  relativeName,
  type UnionType,
} from './avro-types.ts'

/**
 * Limits the work of one check. Examining a field, symbol, alias or union branch is one step, and a
 * schema of 1 MB has fewer than 200,000 of those.
 */
const stepsMax = 1_000_000
/** Creating a pair of types counts as several steps, because it takes that much more memory. */
const stepsPerPair = 5
/** The most incompatibilities reported, which keeps an error response readable. */
const reportedMax = 50

/** For each kind that is written, the other kinds that can read it. */
const promotions: Partial<Record<AvroType['kind'], readonly string[]>> = {
  int: ['long', 'float', 'double'],
  long: ['float', 'double'],
  float: ['double'],
  string: ['bytes'],
  bytes: ['string'],
}

interface Pair {
  readonly reader: AvroType
  readonly writer: AvroType
  readonly conflicts: Conflict[]
  readonly dependencies: { readonly pair: Pair; readonly segment: string }[]
  readonly dependents: Pair[]
  /** How many more dependencies may fail. A reader's union needs only one compatible branch. */
  failuresTolerated: number
}

export function findIncompatibilities(
  next: AvroType,
  old: AvroType,
  isBackward: boolean,
): Incompatibility[] {
  const graph = new PairGraph()
  const root = isBackward ? graph.pair(next, old) : graph.pair(old, next)
  const failed = graph.findFailures()
  if (!failed.has(root)) return []
  const found: Incompatibility[] = []
  const visited = new Set([root])
  const queue: [Pair, Path][] = [[root, rootPath(next)]]
  for (const [{ conflicts, dependencies }, parent] of queue) {
    for (const conflict of conflicts) {
      const path = 'field' in conflict ? { parent, segment: `.${conflict.field.name}` } : parent
      found.push({ path: describePath(path), ...explainConflict(conflict, isBackward) })
      if (found.length === reportedMax) return found
    }
    for (const { pair, segment } of dependencies) {
      if (!failed.has(pair) || visited.has(pair)) continue
      // Report a problem inside a named type only once, since one edit fixes it. Report a type
      // mismatch for every field that has it, since each field needs its own edit.
      if (pair.conflicts[0]?.kind !== 'type') visited.add(pair)
      queue.push([pair, segment === '' ? parent : { parent, segment }])
    }
  }
  return found
}

/** Compares kinds and names, but not contents. Namespaces matter only in aliases. */
function isCandidate(reader: AvroType, writer: AvroType): boolean {
  if (reader.kind !== writer.kind) return promotions[writer.kind]?.includes(reader.kind) ?? false
  if (!isNamed(reader) || !isNamed(writer)) return true
  return reader.name === writer.name || reader.aliases.has(relativeName(writer, reader.namespace))
}

class PairGraph {
  readonly #budget = new StepBudget(stepsMax, 'the compatibility check')
  readonly #pairs: Pair[] = []
  readonly #pairsByReader = new Map<AvroType, Map<AvroType, Pair>>()
  readonly #unionIndexes = new Map<UnionType, Map<string, AvroType[]>>()

  pair(reader: AvroType, writer: AvroType): Pair {
    const byWriter = this.#pairsByReader.get(reader) ?? new Map<AvroType, Pair>()
    const cached = byWriter.get(writer)
    if (cached !== undefined) return cached
    this.#budget.spend(stepsPerPair)
    const pair: Pair = {
      reader,
      writer,
      conflicts: [],
      dependencies: [],
      dependents: [],
      failuresTolerated: 0,
    }
    this.#pairsByReader.set(reader, byWriter.set(writer, pair))
    this.#pairs.push(pair)
    return pair
  }

  /**
   * Returns the incompatible pairs. The loops over `#pairs` and `failed` also visit the entries
   * that are added while they run.
   */
  findFailures(): ReadonlySet<Pair> {
    for (const pair of this.#pairs) this.#compare(pair)
    const failed = new Set(this.#pairs.filter(pair => pair.conflicts.length > 0))
    for (const { dependents } of failed)
      for (const dependent of dependents)
        if (dependent.failuresTolerated-- === 0) failed.add(dependent)
    return failed
  }

  #depend(dependent: Pair, reader: AvroType, writer: AvroType, segment = ''): void {
    this.#budget.spend()
    const pair = this.pair(reader, writer)
    dependent.dependencies.push({ pair, segment })
    pair.dependents.push(dependent)
  }

  #compare(pair: Pair): void {
    const { reader, writer, conflicts } = pair
    if (writer.kind === 'union') {
      for (const branch of writer.branches) {
        const segment = isNamed(branch) && writer.branches.length > 2 ? `<${branch.name}>` : ''
        this.#depend(pair, reader, branch, segment)
      }
    } else if (reader.kind === 'union') {
      const candidates = this.#candidates(reader, writer)
      if (candidates.length === 0) conflicts.push({ kind: 'type', reader, writer })
      else pair.failuresTolerated = candidates.length - 1
      for (const branch of candidates) this.#depend(pair, branch, writer)
    } else if (!isCandidate(reader, writer)) {
      conflicts.push({ kind: 'type', reader, writer })
    } else if (reader.kind === 'record' && writer.kind === 'record') {
      this.#compareFields(pair, reader, writer)
    } else if (reader.kind === 'enum' && writer.kind === 'enum') {
      this.#compareSymbols(pair, reader, writer)
    } else if (reader.kind === 'fixed' && writer.kind === 'fixed' && reader.size !== writer.size) {
      conflicts.push({ kind: 'size', reader: reader.size, writer: writer.size })
    } else if ('items' in reader && 'items' in writer) {
      this.#depend(pair, reader.items, writer.items, '[]')
    }
  }

  #candidates(union: UnionType, writer: AvroType): readonly AvroType[] {
    const branches = isNamed(writer)
      ? (this.#branchesByName(union).get(writer.name) ?? [])
      : union.branches
    this.#budget.spend(branches.length)
    return branches.filter(branch => isCandidate(branch, writer))
  }

  /**
   * Indexes a union's branches by name and alias, so that comparing two unions with thousands of
   * named types takes linear time.
   */
  #branchesByName(union: UnionType): ReadonlyMap<string, readonly AvroType[]> {
    const cached = this.#unionIndexes.get(union)
    if (cached !== undefined) return cached
    const index = new Map<string, AvroType[]>()
    for (const branch of union.branches.filter(isNamed)) {
      this.#budget.spend(1 + branch.aliases.size)
      const aliases = [...branch.aliases].map(alias => qualifyName(alias, '').name)
      for (const name of new Set([branch.name, ...aliases])) {
        const branches = index.get(name)
        if (branches === undefined) index.set(name, [branch])
        else branches.push(branch)
      }
    }
    this.#unionIndexes.set(union, index)
    return index
  }

  #compareFields(pair: Pair, reader: RecordType, writer: RecordType): void {
    for (const field of reader.fields) {
      this.#budget.spend(1 + field.aliases.size)
      const names = new Set([field.name, ...field.aliases])
      const matches = [...names].flatMap(name => writer.fieldsByName.get(name) ?? [])
      const [match] = matches
      if (matches.length > 1) pair.conflicts.push({ kind: 'aliases', field, matches })
      else if (match !== undefined) this.#depend(pair, field.type, match.type, `.${field.name}`)
      else if (field.default === undefined) pair.conflicts.push({ kind: 'default', field })
    }
  }

  #compareSymbols(pair: Pair, reader: EnumType, writer: EnumType): void {
    if (reader.default !== undefined && reader.indexes.has(reader.default)) return
    this.#budget.spend(writer.symbols.length)
    const missing = writer.symbols.filter(symbol => !reader.indexes.has(symbol))
    if (missing.length > 0) pair.conflicts.push({ kind: 'symbols', missing })
  }
}
