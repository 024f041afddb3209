/**
 * Compatibility rules for pairs in which at least one side is `allOf`, `anyOf` or `oneOf`. A pair
 * is a subschema of the writer's schema and its counterpart in the reader's. A `Shape` is one
 * constraint of a schema: a type, a keyword such as `enum`, or a combination of other shapes.
 */
import { reportConstraint, type RuleContext } from './rule-context.ts'
import { describeShape, type Shape } from './shapes.ts'

type Parts = ReadonlyMap<string, Shape>

export function compareCombinations(context: RuleContext, writer: Shape, reader: Shape): void {
  const written = context.shapes.partsOf(writer)
  const accepted = context.shapes.partsOf(reader)
  const isWriterUnion = writer.kind !== 'allOf' && written.size > 1
  const isWriterIntersection = writer.kind === 'allOf' && written.size > 1
  const isReaderIntersection = reader.kind === 'allOf' && accepted.size > 1
  const isOperatorAllowed =
    writer.kind === reader.kind ||
    reader.kind === 'anyOf' ||
    written.size === 1 ||
    accepted.size === 1
  if (!isOperatorAllowed) {
    context.report((writerName, readerName) => ({
      problem:
        `${writerName} has ${describeShape(writer)}, but ${readerName} has ` +
        `${describeShape(reader)}, which combines its subschemas differently`,
      readerFix: `keep ${describeShape(writer)}`,
      writerFix: `keep ${describeShape(reader)}`,
    }))
    return
  }
  // If the parts are constraints (`allOf`), each part of the reader must be implied by its own part
  // of the writer. Otherwise (below), each alternative of the writer must be accepted by its own
  // alternative of the reader.
  if (
    !isWriterUnion &&
    (isReaderIntersection || (isWriterIntersection && written.size > accepted.size))
  ) {
    const matching = new Matching(accepted, written, (part, other) =>
      context.isCompatible(other, part),
    )
    for (const { part, closest } of matching.unmatched()) {
      if (closest !== undefined) context.compare(closest, part)
      else reportConstraint(context, () => `the constraint ${describePart(part)}`)
    }
    return
  }
  const matching = new Matching(written, accepted, (part, other) =>
    context.isCompatible(part, other),
  )
  const unmatched = matching.unmatched()
  // The parts of the writer are constraints here, so comparing them one by one would mislead.
  if (
    unmatched.length > 0 &&
    isWriterIntersection &&
    [...accepted.values()].some(each => context.isCompatible(writer, each))
  ) {
    context.report((writerName, readerName) => ({
      problem:
        `${writerName} has ${describeShape(writer)}, which ${readerName} wraps in ` +
        `${describeShape(reader)}, and the rules do not match combined constraints with an alternative`,
      readerFix: 'extend the constraints in place, for example by adding null to "type" and "enum"',
      writerFix: `keep ${describeShape(reader)}`,
    }))
    return
  }
  for (const { part, closest } of unmatched) {
    if (closest !== undefined) context.compare(part, closest)
    else
      context.report((writerName, readerName) => ({
        problem:
          `${writerName} allows ${describePart(part)}, but ${readerName} has no ` +
          'separate alternative that accepts it',
        readerFix: 'keep one compatible alternative for each alternative of the old schema',
        writerFix: 'remove the alternative',
      }))
  }
}

const describePart = (part: Shape): string =>
  typeof part.node.json === 'boolean'
    ? describeShape(part)
    : `${describeShape(part)} (at ${part.node.location})`

/** A maximum bipartite matching that examines as few pairs as it can. */
class Matching {
  readonly #parts: ReadonlySet<Shape>
  readonly #candidates: readonly Shape[]
  readonly #fits: (part: Shape, candidate: Shape) => boolean
  readonly #candidateOf = new Map<Shape, Shape>()
  readonly #partOf = new Map<Shape, Shape>()
  /**
   * For each part, the candidate that is most likely its counterpart in the other schema: the one
   * with the same text, or else the next candidate whose text has changed.
   */
  readonly #guesses = new Map<Shape, Shape>()

  constructor(parts: Parts, candidates: Parts, fits: (part: Shape, candidate: Shape) => boolean) {
    this.#parts = new Set(parts.values())
    this.#candidates = [...new Set(candidates.values())]
    this.#fits = fits
    const changed = [...candidates].filter(([key]) => !parts.has(key)).toReversed()
    for (const [key, part] of parts) {
      const guess = candidates.get(key) ?? changed.pop()?.[1]
      if (guess !== undefined) this.#guesses.set(part, guess)
    }
  }

  /**
   * Computes the matching and returns the parts left without a candidate. `closest` is a similar
   * unused candidate, which the caller compares with the part to explain the difference.
   */
  unmatched(): { part: Shape; closest: Shape | undefined }[] {
    for (const [part, guess] of this.#guesses)
      if (!this.#partOf.has(guess) && this.#fits(part, guess)) this.#assign(part, guess)
    const remaining = [...this.#parts].filter(
      part => !this.#candidateOf.has(part) && !this.#augment(part),
    )
    const unused = this.#candidates.filter(candidate => !this.#partOf.has(candidate))
    return remaining.map(part => {
      const similar = unused.filter(
        ({ kind }) => kind === part.kind || unused.length === remaining.length,
      )
      return { part, closest: similar.find(each => each === this.#guesses.get(part)) ?? similar[0] }
    })
  }

  #assign(part: Shape, candidate: Shape): void {
    this.#candidateOf.set(part, candidate)
    this.#partOf.set(candidate, part)
  }

  /** Searches breadth-first for an augmenting path, and reassigns the parts along it. */
  #augment(start: Shape): boolean {
    if (this.#partOf.size === this.#candidates.length) return false
    const reachedFrom = new Map<Shape | undefined, Shape>()
    const queue = [start]
    for (const part of queue) {
      for (const candidate of this.#candidates.filter(each => this.#fits(part, each))) {
        if (reachedFrom.has(candidate)) continue
        reachedFrom.set(candidate, part)
        const owner = this.#partOf.get(candidate)
        if (owner !== undefined) {
          queue.push(owner)
          continue
        }
        let free: Shape | undefined = candidate
        for (let next = reachedFrom.get(free); free && next; next = reachedFrom.get(free)) {
          const released = this.#candidateOf.get(next)
          this.#assign(next, free)
          free = released
        }
        return true
      }
    }
    return false
  }
}
