/** Messages between a node's main thread and its schema registry worker. */
import type { LogEvent } from '@trimaran/common'
import type { ConsoleConfig } from '@trimaran/config/console-config'
import type { Account, Login } from '@trimaran/console/environment'
import type { SchemaQuery, SchemaVerdicts } from '@trimaran/protocol/schema-references'
import type { RegistryRequest, RegistryResponse } from '@trimaran/registry/exchange'
import type { Ping, Reply } from '@trimaran/runtime/threads/supervised-worker'
import type { DialMessage } from '../in-process/dial.ts'

export interface WorkerData {
  /** The thread's share of the node's memory limit. */
  readonly budgetBytes: number
  readonly topic: string
  readonly bootstrapServers: string
}

export interface LoginCall {
  readonly kind: 'login'
  readonly account: Account
  readonly address: string
  readonly mechanisms: ConsoleConfig['mechanisms']
}

export interface VerifiedLogin extends Login {
  readonly mechanism?: string | undefined
}

/** A large response, whose UTF-8 body is transferred from the worker. */
export interface EncodedResponse {
  readonly status: number
  readonly body: Uint8Array
}

export type HttpResponse = RegistryResponse | EncodedResponse

export type Call =
  | { readonly kind: 'request'; readonly request: RegistryRequest }
  | { readonly kind: 'clear' }
  | { readonly kind: 'status' }
  | { readonly kind: 'checkSchemas'; readonly queries: readonly SchemaQuery[] }
  | LoginCall

/** The result of each kind of call. Any call can also fail with an error response. */
export type Result<Kind extends Call['kind'] = Call['kind']> =
  | RegistryResponse
  | {
      request: EncodedResponse
      clear: null
      status: { exceedsMemory: boolean }
      checkSchemas: { verdicts: SchemaVerdicts }
      login: VerifiedLogin | null
    }[Kind]

export type ToWorker = (Call & { readonly id: number }) | Ping

export type Notification =
  | DialMessage
  | { readonly kind: 'log'; readonly event: Parameters<LogEvent> }
  | { readonly kind: 'invalidate' }

export type FromWorker = Notification | Reply<Result>
