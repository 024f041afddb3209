import { AssertionError } from '@trimaran/common'
import { Violation as QuorumViolation } from '@trimaran/raft/testing'
import { Violation } from '../checkers/violation.ts'

export type FailureKind = 'crash' | 'liveness' | 'correctness'

export interface Failure {
  readonly kind: FailureKind
  readonly message: string
  readonly stack: string
}

export class LivenessError extends Error {
  override readonly name = 'LivenessError'
}

export function toFailure(error: unknown): Failure {
  const stack = error instanceof Error ? (error.stack ?? '') : ''
  const message = error instanceof Error ? error.message : String(error)
  if (error instanceof LivenessError) return { kind: 'liveness', message, stack }
  const isCheck = error instanceof Violation || error instanceof QuorumViolation
  if (isCheck || error instanceof AssertionError) return { kind: 'correctness', message, stack }
  return { kind: 'crash', message, stack }
}
