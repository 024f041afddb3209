/**
 * The interface between the JSON Schema compatibility rules and the comparison that runs them. A
 * pair is a subschema of the writer's schema and its counterpart in the reader's. A `Shape` is one
 * constraint of a schema: a type, a keyword such as `enum`, or a combination of other shapes.
 */
import type { Budget } from './budget.ts'
import type { SchemaNode } from './schema-node.ts'
import type { Shape, Shapes } from './shapes.ts'

/** An incompatibility, worded for either direction. */
export interface IncompatibilityText {
  /** The JSONPath segment below the compared pair, if any. */
  readonly segment?: string
  readonly problem: string
  /** The fix if the reader is the new schema. */
  readonly readerFix: string
  /** The fix if the writer is the new schema. */
  readonly writerFix: string
}

/**
 * Describes an incompatibility. Its arguments name the writer and the reader in the message: one is
 * "the old schema" and the other "the new schema", depending on the direction of the check.
 */
export type Explanation = (writer: string, reader: string) => IncompatibilityText

/** What the rules use to compare one pair. The reader must accept the writer's data. */
export interface RuleContext {
  readonly budget: Budget
  readonly shapes: Shapes
  readonly isLenient: boolean
  /**
   * Optimistically returns true until the pair is known to be incompatible. If the pair later
   * fails, the rule that called this runs again.
   */
  isCompatible(writer: Shape | SchemaNode, reader: Shape | SchemaNode): boolean
  /** Includes the incompatibilities of a nested pair in those of the current pair. */
  compare(writer: Shape | SchemaNode, reader: Shape | SchemaNode, segment?: string): void
  report(explanation: Explanation): void
}

/** Reports a constraint that only the reader has. */
export function reportConstraint(context: RuleContext, describe: () => string): void {
  context.report((writer, reader) => ({
    problem: `${reader} has ${describe()}, but ${writer} does not`,
    readerFix: 'remove the constraint',
    writerFix: 'keep the constraint',
  }))
}
