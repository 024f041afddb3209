/**
 * Schemas are copied periodically by `run`, and at a cutover. The target records that a migration
 * includes them, or a command without the registry options would leave the newest ones behind.
 */
import { UsageError } from '@trimaran/common/tool'
import type { PlanIssue } from '@trimaran/metadata/migration/plan-issues'
import type { Difference } from '@trimaran/metadata/mirror-inventory'
import type { MirrorContext } from './context.ts'
import { withChange, withDetails } from './cutover/details.ts'
import { alterMirrors, describeMirrors, type Mirror, retryConflicts } from './target-state.ts'

export interface SchemaCheck {
  readonly issues: readonly PlanIssue[]
  /** The schema versions that the destination lacks. */
  readonly imports: readonly unknown[]
}

/** Each can end a pass by throwing. */
export interface SchemaHooks {
  readonly onProgress: (message: string) => void
  /** Precedes each change, with the subject if that change puts one in IMPORT mode. */
  readonly beforeWrite?: (importedSubject?: string) => Promise<void>
  /** Follows the changes, even failed ones, unless a subject is left in IMPORT mode. */
  readonly afterWrites?: () => Promise<void>
}

export interface SchemaCopyOptions extends Partial<SchemaHooks> {
  /** Copies the other subjects if some were recreated or are rejected, instead of failing. */
  readonly skipsConflicts?: boolean
}

export interface SchemaCopyResult {
  readonly subjectCount: number
  /** The subjects that `skipsConflicts` has left incomplete. */
  readonly skipped: readonly Difference[]
}

export interface SchemaAccess {
  /** Copies in the direction of the command. `check` writes nothing. */
  readonly schemas?:
    | {
        check(): Promise<SchemaCheck>
        copy(options?: SchemaCopyOptions): Promise<SchemaCopyResult>
      }
    | undefined
  readonly skipSchemas?: boolean | undefined
}

export function requireSchemaAccess(options: SchemaAccess, mirrors: readonly Mirror[]): void {
  if (options.schemas !== undefined || options.skipSchemas === true) return
  if (mirrors.some(each => withDetails(each).copiesSchemas))
    throw new UsageError(
      'This migration includes schemas, and the newest ones would be left behind. Specify --source-registry and --registry, or pass --skip-schemas.',
    )
}

/** The new revision also stops a running promotion that would skip the schemas. */
export const recordSchemaCopy = ({ target }: MirrorContext, clusterId: string): Promise<void> =>
  retryConflicts(target, async () => {
    const changes = (await describeMirrors(target))
      .filter(each => each.sourceClusterId === clusterId && each.state === 'mirroring')
      .filter(each => !withDetails(each).copiesSchemas)
      .map(each => withChange(each, { copiesSchemas: true }))
    if (changes.length > 0) await alterMirrors(target, changes)
  })
