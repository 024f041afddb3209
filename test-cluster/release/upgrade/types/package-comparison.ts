/** Finds the breaking changes in everything that is reachable from a release's exports. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import ts from 'typescript-5'
import { ancestorsOf, type Break, type Pair, TypeComparison } from './type-comparison.ts'
import { isObject } from './type-facts.ts'

/** Maps each subpath of a package to its declaration file. */
export type Entries = ReadonlyMap<string, string>

export interface Differences {
  readonly breaks: readonly Break[]
  /** The breaks that each exception hides. An exception that hides none is absent. */
  readonly excepted: ReadonlyMap<string, readonly Break[]>
}

export function entriesOf(checkout: string): Entries {
  const { exports } = JSON.parse(readFileSync(join(checkout, 'package.json'), 'utf8')) as {
    exports: Record<string, { import?: { types: string } }>
  }
  return new Map(
    Object.entries(exports).flatMap(([subpath, conditions]) =>
      conditions.import ? [[subpath, join(checkout, conditions.import.types)]] : [],
    ),
  )
}

export const describeBreak = ({ kind, name, detail }: Break): string =>
  `${kind}: ${name}${detail === undefined ? '' : ` (${detail})`}`

/** Shows how a program reaches a break from an export. */
export const pathOf = (step: Break): string =>
  [...ancestorsOf(step)]
    .map(({ name }) => name)
    .toReversed()
    .join(' > ')

export class PackageComparison {
  /** The current members, as `Type.member`, that the comparisons so far have found in a release. */
  readonly releasedMembers = new Set<string>()
  /** Those of them that a program reaches without passing through an exception. */
  readonly stableMembers = new Set<string>()
  readonly #program: ts.Program
  readonly #checker: ts.TypeChecker
  readonly #types: TypeComparison

  /** All packages share one program, so that they share the types of their libraries. */
  constructor(packages: readonly Entries[]) {
    this.#program = ts.createProgram(
      packages.flatMap(entries => [...entries.values()]),
      {
        strict: true,
        module: ts.ModuleKind.NodeNext,
        lib: ['lib.esnext.d.ts'],
        types: ['node'],
        typeRoots: [join(import.meta.dirname, '../../../../node_modules/@types')],
      },
    )
    this.#checker = this.#program.getTypeChecker()
    this.#types = new TypeComparison(this.#checker, ({ fileName }) =>
      fileName.includes('/node_modules/'),
    )
  }

  /** An exception names a member, and covers whatever a program can reach only through it. */
  compare(released: Entries, current: Entries, exceptions: readonly string[] = []): Differences {
    const deferred = new Map(exceptions.map(name => [name, [] as (Pair | Break)[]]))
    const defer = (step: Pair | Break): boolean => {
      const steps = deferred.get(step.name)
      steps?.push(step)
      return steps !== undefined
    }
    const visited: Visited = new Map()
    const { values, types } = this.#pairExports(released, current)
    const breaks = this.#walk(values, visited, defer)
    // A program can read any type that it can name, even if the exported values only take it as
    // input. It is assumed to create one too, unless they only return it.
    const directed = types.flatMap(pair => {
      const isInput = visited.get(pair.released)?.some(each => each.direction === 'input') ?? true
      const directions = isInput ? bothDirections : (['output'] as const)
      return directions.map(direction => ({ ...pair, direction }))
    })
    breaks.push(...this.#walk([...directed, ...this.#splitAliases(types)], visited, defer))
    const excepted = [...deferred]
      .map(([name, steps]) => [name, unique(this.#walk(steps, new Map(visited)))] as const)
      .filter(([, hidden]) => hidden.length > 0)
    return { breaks: unique(breaks), excepted: new Map(excepted) }
  }

  /** Two names of one type must remain interchangeable. */
  *#splitAliases(types: readonly Omit<Pair, 'direction'>[]): Generator<Break> {
    for (const aliases of Map.groupBy(types, ({ released }) => released).values())
      for (const { name, current } of aliases)
        for (const other of aliases)
          if (!this.#checker.isTypeAssignableTo(current, other.current))
            yield { kind: 'incompatible output', name, detail: `not assignable to ${other.name}` }
  }

  /** Breadth-first, so that each break is reported with its shortest path. */
  #walk(
    roots: readonly (Pair | Break)[],
    visited: Visited,
    defer?: (step: Pair | Break) => boolean,
  ): Break[] {
    const breaks: Break[] = []
    const queue = [...roots]
    for (const step of queue) {
      if (defer?.(step)) continue
      if ('kind' in step) {
        breaks.push(step)
        continue
      }
      if (step.currentMember !== undefined) {
        this.releasedMembers.add(step.currentMember)
        if (defer !== undefined) this.stableMembers.add(step.currentMember)
      }
      if (step.released === step.current) continue
      const earlier = visited.get(step.released) ?? []
      const isSame = (pair: Pair) =>
        pair.current === step.current && pair.direction === step.direction
      // Unrelated members share types such as `string`, and each of them must be reported.
      const isShared = !isObject(step.released) && step.released.aliasSymbol === undefined
      if (!isShared && earlier.some(isSame)) continue
      if (!isShared) visited.set(step.released, [...earlier, step])
      queue.push(...this.#types.compare(step))
    }
    return breaks
  }

  #pairExports(released: Entries, current: Entries) {
    const values: (Pair | Break)[] = []
    const types: Omit<Pair, 'direction'>[] = []
    for (const [subpath, file] of released) {
      const currentFile = current.get(subpath)
      if (currentFile === undefined) {
        values.push({ kind: 'removed', name: subpath })
        continue
      }
      const successors = this.#exportsOf(currentFile)
      for (const [name, symbol] of this.#exportsOf(file)) {
        const successor = successors.get(name)
        for (const meaning of [ts.SymbolFlags.Value, ts.SymbolFlags.Type]) {
          if ((symbol.flags & meaning) === 0) continue
          if (successor === undefined || (successor.flags & meaning) === 0)
            values.push({ kind: 'removed', name, detail: `export of ${subpath}` })
          else if (meaning === ts.SymbolFlags.Value)
            values.push({
              name,
              direction: 'output',
              released: this.#checker.getTypeOfSymbol(symbol),
              current: this.#checker.getTypeOfSymbol(successor),
            })
          else
            types.push({
              name,
              released: this.#checker.getDeclaredTypeOfSymbol(symbol),
              current: this.#checker.getDeclaredTypeOfSymbol(successor),
            })
        }
      }
    }
    return { values, types }
  }

  #exportsOf(path: string): Map<string, ts.Symbol> {
    const file = this.#program.getSourceFile(path)
    const module = file && this.#checker.getSymbolAtLocation(file)
    if (module === undefined) throw new Error(`${path} is missing; run npm run package`)
    return new Map(
      this.#checker.getExportsOfModule(module).map(symbol => {
        const isAlias = (symbol.flags & ts.SymbolFlags.Alias) !== 0
        return [symbol.name, isAlias ? this.#checker.getAliasedSymbol(symbol) : symbol]
      }),
    )
  }
}

/** The pairs that have been compared, by their released type. */
type Visited = Map<ts.Type, readonly Pair[]>

const bothDirections = ['input', 'output'] as const

const unique = (breaks: readonly Break[]): Break[] =>
  [...Map.groupBy(breaks, describeBreak).values()].flatMap(group => group.slice(0, 1))
