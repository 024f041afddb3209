import { expect } from 'vitest'

export const errorWith = (code: string): Error =>
  expect.objectContaining({ name: 'ClusterError', code }) as Error
