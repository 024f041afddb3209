/**
 * Compares a released type with its current version, member by member. Plain assignability is not
 * enough: it rejects every class with private members, ignores a removed optional member, and
 * accepts narrowed method parameters.
 */
import ts from 'typescript-5'
import {
  hasRestParameter,
  isNominal,
  isObject,
  isOptional,
  membersOf,
  ownerOf,
  requiredParameterCount,
  variantsOf,
  withoutBrand,
} from './type-facts.ts'

/** A program supplies an input and receives an output. Each parameter reverses the direction. */
export type Direction = 'input' | 'output'

export interface Pair {
  readonly released: ts.Type
  readonly current: ts.Type
  readonly direction: Direction
  /** The nearest named type and the path from there, as in `ClusterNode.relay(request)`. */
  readonly name: string
  readonly parent?: Pair
  /** For a member, its name in the current declarations. Its type may have been renamed. */
  readonly currentMember?: string | undefined
  /** Set on the parameters and the result of a signature. */
  readonly signature?: ts.Node | undefined
}

export interface Break {
  readonly kind: 'removed' | 'newly required' | 'narrowed input' | 'incompatible output'
  readonly name: string
  readonly detail?: string
  readonly parent?: Pair | undefined
}

type Steps = Iterable<Pair | Break>

/** Overloads and union variants are matched by their number of breaks within this depth. */
const matchDepth = 3

export function* ancestorsOf({ parent }: Pair | Break): Generator<Pair> {
  for (let pair = parent; pair !== undefined; pair = pair.parent) yield pair
}

export class TypeComparison {
  readonly #checker: ts.TypeChecker
  readonly #isLibrary: (file: ts.SourceFile) => boolean
  readonly #tags = new Map<ts.Type, Map<string, ts.Type>>()

  constructor(checker: ts.TypeChecker, isLibrary: (file: ts.SourceFile) => boolean) {
    this.#checker = checker
    this.#isLibrary = isLibrary
  }

  /** Compares one level. Yields the breaks on it, and the pairs that remain to be compared. */
  *compare(given: Pair, depth = matchDepth): Steps {
    const released = this.#resolve(given.released)
    const current = this.#resolve(given.current)
    const pair = { ...given, released, current }
    if (released === current) return
    const [source, target] = pair.direction === 'input' ? [released, current] : [current, released]
    if (target.flags & (ts.TypeFlags.Any | ts.TypeFlags.Unknown | ts.TypeFlags.Void)) return
    if (source.flags & ts.TypeFlags.Any) {
      // A callback that is passed to an untyped value gets implicitly untyped parameters.
      if (pair.direction === 'output') yield this.#mismatch(pair, source)
      return
    }
    if (released.isUnion() || current.isUnion()) yield* this.#compareUnions(pair, depth)
    else if (!isObject(released) || !isObject(current)) {
      if (!this.#checker.isTypeAssignableTo(source, target)) yield this.#mismatch(pair, source)
    } else if (this.#isLibraryType(released) && this.#isLibraryType(current))
      yield* this.#compareLibraryTypes(pair, source, target)
    else if (this.#isLibraryType(target) && !this.#checker.isTypeAssignableTo(source, target))
      yield this.#mismatch(pair, source)
    else if (pair.direction === 'input' && isNominal(released))
      yield { ...pair, direction: 'output' }
    else if (pair.direction === 'input' && isNominal(current)) yield this.#mismatch(pair, source)
    else {
      yield* this.#compareMembers(pair)
      yield* this.#compareIndexSignatures(pair)
      yield* this.#compareOverloads(pair, ts.SignatureKind.Call, depth)
      yield* this.#compareOverloads(pair, ts.SignatureKind.Construct, depth)
    }
  }

  /** Replaces a type parameter, or a type that depends on one, with its constraint. */
  #resolve(type: ts.Type): ts.Type {
    const isGeneric = (type.flags & ts.TypeFlags.Instantiable) !== 0
    const fallback = isGeneric ? this.#checker.getUnknownType() : type
    return withoutBrand(this.#checker.getBaseConstraintOfType(type) ?? fallback)
  }

  #mismatch({ direction, name, parent }: Pair, type: ts.Type): Break {
    const text = this.#checker.typeToString(type)
    return direction === 'input'
      ? { kind: 'narrowed input', name, detail: `rejects ${text}`, parent }
      : { kind: 'incompatible output', name, detail: `can be ${text}`, parent }
  }

  #isLibraryType(type: ts.Type): boolean {
    const symbol = type.getSymbol()
    if (symbol === undefined) return this.#checker.isTupleType(type)
    const isNamed = (symbol.flags & (ts.SymbolFlags.Interface | ts.SymbolFlags.Class)) !== 0
    return isNamed && symbol.declarations?.some(at => this.#isLibrary(at.getSourceFile())) === true
  }

  /** For `Promise`, `Map`, arrays and the like, only the type arguments come from the package. */
  *#compareLibraryTypes(pair: Pair, source: ts.Type, target: ts.Type): Steps {
    const offered = membersOf(source)
    if ([...membersOf(target)].some(([key, member]) => !isOptional(member) && !offered.has(key))) {
      yield this.#mismatch(pair, source)
      return
    }
    const argumentsOf = (type: ts.Type): readonly ts.Type[] => {
      const reference = type as ts.TypeReference
      const count = reference.target?.typeParameters?.length ?? 0
      return count === 0 ? [] : this.#checker.getTypeArguments(reference).slice(0, count)
    }
    for (const [index, released] of argumentsOf(pair.released).entries()) {
      const current = argumentsOf(pair.current)[index]
      if (current !== undefined) yield { ...pair, released, current }
    }
  }

  *#compareMembers(parent: Pair): Steps {
    const { direction } = parent
    const releasedMembers = membersOf(parent.released)
    const currentMembers = membersOf(parent.current)
    const nameOf = (key: string, member: ts.Symbol) => `${ownerOf(member) ?? parent.name}.${key}`
    for (const [key, member] of releasedMembers) {
      const name = nameOf(key, member)
      const successor = currentMembers.get(key)
      const declaration = member.declarations?.[0]
      // Both inherit the member from a library. Some, such as `test.extend`, expand without end.
      if (declaration && declaration === successor?.declarations?.[0]) continue
      const released = this.#checker.getTypeOfSymbol(member)
      const current = successor
        ? this.#checker.getTypeOfSymbol(successor)
        : parent.current.getStringIndexType()
      if (current === undefined) yield { kind: 'removed', name, parent }
      else if (direction === 'input' && isOptional(member) && successor && !isOptional(successor))
        yield { kind: 'newly required', name, parent }
      else {
        const currentMember = successor && nameOf(key, successor)
        yield { released, current, direction, name, parent, currentMember }
      }
    }
    for (const [key, member] of direction === 'input' ? currentMembers : []) {
      if (!releasedMembers.has(key) && !isOptional(member))
        yield { kind: 'newly required', name: nameOf(key, member), parent }
    }
  }

  *#compareIndexSignatures(parent: Pair): Steps {
    const successors = this.#checker.getIndexInfosOfType(parent.current)
    for (const { keyType, type: released } of this.#checker.getIndexInfosOfType(parent.released)) {
      const name = `${parent.name}[${this.#checker.typeToString(keyType)}]`
      const current = successors.find(
        each => withoutBrand(each.keyType) === withoutBrand(keyType),
      )?.type
      if (current === undefined) yield { kind: 'removed', name, parent }
      else yield { released, current, direction: parent.direction, name, parent }
    }
  }

  *#compareOverloads(pair: Pair, kind: ts.SignatureKind, depth: number): Steps {
    const callable = (type: ts.Type): ts.Signature[] =>
      this.#checker.getSignaturesOfType(type, kind).filter(({ declaration }) => {
        const modifiers = declaration ? ts.getCombinedModifierFlags(declaration) : 0
        return (modifiers & ts.ModifierFlags.Private) === 0
      })
    for (const released of callable(pair.released)) {
      // A generic method that returns its own type would be instantiated without end.
      const isRecursive = (each: Pair) => each.signature && each.signature === released.declaration
      if ([pair, ...ancestorsOf(pair)].some(isRecursive)) continue
      const candidates = callable(pair.current).map(current => [
        ...this.#compareSignatures(pair, released, current),
      ])
      const best = this.#bestMatch(candidates, depth)
      yield* best ?? [{ kind: 'removed', name: `${pair.name}()`, parent: pair }]
    }
  }

  *#compareSignatures(parent: Pair, released: ts.Signature, current: ts.Signature): Steps {
    const isCalledByProgram = parent.direction === 'output'
    const common = { parent, signature: released.declaration }
    const nameOf = (parameter?: ts.Symbol): string => `${parent.name}(${parameter?.name ?? ''})`
    const requiredCount = requiredParameterCount(released)
    if (isCalledByProgram && requiredParameterCount(current) > requiredCount)
      yield { kind: 'newly required', name: nameOf(current.parameters[requiredCount]), parent }
    for (const [index, parameter] of released.parameters.entries()) {
      const name = nameOf(parameter)
      if (index >= current.parameters.length && !hasRestParameter(current))
        yield { kind: 'removed', name, parent }
      else
        yield {
          ...common,
          name,
          released: released.getTypeParameterAtPosition(index),
          current: current.getTypeParameterAtPosition(index),
          direction: isCalledByProgram ? 'input' : 'output',
        }
    }
    yield {
      ...common,
      name: nameOf(),
      released: released.getReturnType(),
      current: current.getReturnType(),
      direction: parent.direction,
    }
  }

  /**
   * An output enumeration may grow, as error codes and event kinds do with most releases. It may
   * not shrink, because a comparison with the missing value would no longer compile.
   */
  *#compareUnions(pair: Pair, depth: number): Steps {
    const before = this.#variantsOf(pair.released)
    const after = this.#variantsOf(pair.current)
    const isInput = pair.direction === 'input'
    const isEnumerated = (type: ts.Type): boolean => type.isLiteral() || this.#tagsOf(type).size > 0
    const [sources, targets] = isInput ? [before, after] : [after, before]
    for (const source of sources) {
      if (targets.includes(source)) continue
      const candidates = targets
        .filter(target => this.#canMatch(source, target))
        .map(target => {
          const [released, current] = isInput ? [source, target] : [target, source]
          const [tag] = before.filter(isObject).length > 1 ? this.#tagsOf(released).values() : []
          const name = tag?.isStringLiteral() ? `${pair.name}<${tag.value}>` : pair.name
          return [{ ...pair, released, current, name }]
        })
      const isAddition = !isInput && isEnumerated(source) && before.filter(isEnumerated).length > 1
      yield* (
        this.#bestMatch(candidates, depth) ?? (isAddition ? [] : [this.#mismatch(pair, source)])
      )
    }
    for (const variant of isInput ? [] : before.filter(isEnumerated)) {
      if (after.some(each => this.#canMatch(variant, each))) continue
      const detail = this.#checker.typeToString([...this.#tagsOf(variant).values()][0] ?? variant)
      yield { kind: 'removed', name: pair.name, detail, parent: pair.parent }
    }
  }

  #variantsOf(type: ts.Type): ts.Type[] {
    return variantsOf(type).flatMap(each => variantsOf(this.#resolve(each)))
  }

  /** Returns the discriminants of a union variant, such as its `kind`. */
  #tagsOf(type: ts.Type): Map<string, ts.Type> {
    const known = this.#tags.get(type)
    if (known !== undefined) return known
    const members = isObject(type) && !this.#isLibraryType(type) ? [...membersOf(type)] : []
    const tags = new Map(
      members
        .map(
          ([key, member]) => [key, this.#resolve(this.#checker.getTypeOfSymbol(member))] as const,
        )
        .filter(([, value]) =>
          (value.isUnion() ? value.types : [value]).every(each => each.isStringLiteral()),
        ),
    )
    this.#tags.set(type, tags)
    return tags
  }

  #canMatch(source: ts.Type, target: ts.Type): boolean {
    if (!isObject(source) || !isObject(target))
      return this.#checker.isTypeAssignableTo(source, target)
    const tags = this.#tagsOf(target)
    return [...this.#tagsOf(source)].every(([key, value]) =>
      variantsOf(tags.get(key) ?? value).some(each => variantsOf(value).includes(each)),
    )
  }

  #bestMatch(candidates: readonly Steps[], depth: number): Steps | undefined {
    if (candidates.length <= 1) return candidates[0]
    const counts = candidates.map(steps => this.#countBreaks(steps, depth))
    return candidates[counts.indexOf(Math.min(...counts))]
  }

  #countBreaks(steps: Steps, depth: number): number {
    let count = 0
    for (const step of steps) {
      if ('kind' in step) count += 1
      else if (depth > 0) count += this.#countBreaks(this.compare(step, depth - 1), depth - 1)
    }
    return count
  }
}
