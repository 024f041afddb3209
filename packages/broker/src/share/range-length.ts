import type { Run } from './runs.ts'

/** Separate from `runs.ts`, so that code which is loaded at startup can use it. */
export const lengthOf = ({ first, last }: Pick<Run, 'first' | 'last'>): number => last - first + 1
