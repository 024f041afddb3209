/** Messages between a node's main thread and its schema registry worker. */
import type { LogEvent } from '@trimaran/common'
import type {
  SchemaQuery,
  SchemaVerdicts,
  VerdictSource,
} from '@trimaran/protocol/schema-references'
import type { RegistryRequest, RegistryResponse } from '@trimaran/registry/exchange'
import type { Ping, Reply } from '@trimaran/runtime/threads/supervised-worker'
import type { HttpResponse } from '../http-service/responder.ts'
import type { LoginCall, LoginResult } from '../http-service/worker-login.ts'
import type { DialMessage } from '../in-process/dial.ts'

export interface WorkerData {
  /** The thread's share of the node's memory limit. */
  readonly budgetBytes: number
  readonly topic: string
  readonly bootstrapServers: string
}

export type Call =
  | { readonly kind: 'request'; readonly request: RegistryRequest }
  | { readonly kind: 'clear' }
  | { readonly kind: 'status' }
  | {
      readonly kind: 'checkSchemas'
      readonly queries: readonly SchemaQuery[]
      readonly source: VerdictSource
    }
  | LoginCall

/** The result of each kind of call. Any call can also fail with an error response. */
export type Result<Kind extends Call['kind'] = Call['kind']> =
  | RegistryResponse
  | {
      request: HttpResponse
      clear: null
      status: { exceedsMemory: boolean }
      checkSchemas: { verdicts: SchemaVerdicts }
      login: LoginResult
    }[Kind]

export type ToWorker = (Call & { readonly id: number }) | Ping

export type Notification =
  | DialMessage
  | { readonly kind: 'log'; readonly event: Parameters<LogEvent> }
  | { readonly kind: 'invalidate' }

export type FromWorker = Notification | Reply<Result>
