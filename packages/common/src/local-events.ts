/** The facts of the events that one node sees and keeps. */

export interface LocalFacts {
  'node.started': { readonly version: string }
  'node.stopped': Record<never, never>
  'node.died': { readonly error: string }
  'writes.refused': { readonly inSync: number; readonly required: number }
  'writes.resumed': Record<never, never>
  'log.truncated': { readonly from: number; readonly to: number }
  'group.rebalanced': { readonly type: string; readonly members: number; readonly reason: string }
}
