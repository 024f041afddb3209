/** Messages between a node's main thread and its REST proxy worker. */
import type { LogEvent } from '@trimaran/common'
import type { ProxyRequest, ProxyResponse } from '@trimaran/rest-proxy/exchange'
import type { Ping, Reply } from '@trimaran/runtime/threads/supervised-worker'
import type { LoginCall, LoginResult } from '../http-service/worker-login.ts'
import type { DialMessage } from '../in-process/dial.ts'
import type { RegistryMessage } from '../in-process/registry-transport.ts'

export interface WorkerData {
  /** The thread's share of the node's memory limit. */
  readonly budgetBytes: number
  readonly bootstrapServers: string
  readonly hasRegistry: boolean
  readonly createsTopics: boolean
}

export type Call = { readonly kind: 'request'; readonly request: ProxyRequest } | LoginCall
export type Result = ProxyResponse | LoginResult

/** The client of a call has disconnected. */
interface Cancel {
  readonly kind: 'cancel'
}

export type ToWorker = ((Call | Cancel) & { readonly id: number }) | Ping

export type Notification =
  | DialMessage
  | RegistryMessage
  | { readonly kind: 'log'; readonly event: Parameters<LogEvent> }

export type FromWorker = Notification | Reply<Result>
