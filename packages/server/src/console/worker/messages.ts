/**
 * Messages between a node's main thread and its console worker. Each HTTP request and each Kafka
 * connection has its own channel, so either side can end one by closing it, and all of them close
 * when the worker exits.
 */
import type { MessagePort } from 'node:worker_threads'
import type { HttpRequest, HttpResponse } from '@trimaran/console/http-messages'
import type { SessionStore, AuthPolicy } from '@trimaran/console/environment'
import type { ConsoleSettings } from '@trimaran/console/route'
import type { ConsoleConfig } from '@trimaran/config/console-config'
import type { Ping, Reply } from '@trimaran/runtime/threads/supervised-worker'
import type { DialMessage } from '../../in-process/dial.ts'
import type { RegistryMessage } from '../../in-process/registry-transport.ts'

export interface WorkerData {
  /** The thread's share of the node's memory limit. */
  readonly budgetBytes: number
  readonly settings: ConsoleSettings
  readonly policy: AuthPolicy
  /** The login sessions. The main thread keeps a copy, so that they survive a worker restart. */
  readonly sessions: SessionStore
  readonly mechanisms: ConsoleConfig['mechanisms']
  /** The bootstrap address of the console's Kafka clients. */
  readonly bootstrapServers: string
  readonly hasRegistry: boolean
}

export type ToWorker =
  | { readonly kind: 'request'; readonly request: HttpRequest; readonly port: MessagePort }
  | { readonly kind: 'passwordRevoked'; readonly passwordId: string }
  | Ping

export type Notification =
  | DialMessage
  | RegistryMessage
  | { readonly kind: 'sessions'; readonly sessions: SessionStore }
  | { readonly kind: 'internalError'; readonly fields: Readonly<Record<string, unknown>> }

export type FromWorker = Notification | Reply<never>

/**
 * The first message on a request's channel. If `body` is null, the main thread pulls the body by
 * sending one message per `BodyChunk`.
 */
export type ResponseHead = Omit<HttpResponse, 'body'> & {
  readonly body: string | Uint8Array | null
}
/** Null ends the body. */
export type BodyChunk = string | null
