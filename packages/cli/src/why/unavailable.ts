import { ClientError, ConnectionError, RetriableError } from '@trimaran/client'

/** True if a request failed because the cluster is down or not ready, which `why` must survive. */
export const isUnavailable = (error: unknown): error is Error =>
  error instanceof RetriableError ||
  error instanceof ConnectionError ||
  (error instanceof ClientError && error.problem.kind === 'unreachable')
