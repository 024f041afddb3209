import type { Assignor } from './assignor.ts'
import { range } from './range.ts'
import { uniform } from './uniform.ts'

export type { Assignor, AssignorMember, Targets } from './assignor.ts'
export { simple } from './simple.ts'

/** The server-side assignors for consumer groups, by name. */
export const consumerAssignors: ReadonlyMap<string, Assignor> = new Map([
  ['uniform', uniform],
  ['range', range],
])
