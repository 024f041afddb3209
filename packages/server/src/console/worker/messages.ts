/**
 * Messages between a node's main thread and its console worker. Each HTTP request and each Kafka
 * connection has its own channel, so either side can end one by closing it, and all of them close
 * when the worker exits.
 */
import type { MessagePort } from 'node:worker_threads'
import type { HostPort } from '@trimaran/common'
import type { HttpRequest, HttpResponse } from '@trimaran/console/exchange'
import type { Identity, Login, SessionStore, AuthPolicy } from '@trimaran/console/environment'
import type { ConsoleSettings } from '@trimaran/console/route'
import type { ConsoleConfig } from '@trimaran/config/console-config'

export interface WorkerData {
  readonly settings: ConsoleSettings
  readonly policy: AuthPolicy
  readonly memory: SessionStore
  readonly mechanisms: ConsoleConfig['mechanisms']
  /** The bootstrap address of the console's Kafka clients. */
  readonly bootstrapServers: string
}

export type ToWorker =
  | { readonly kind: 'request'; readonly request: HttpRequest; readonly port: MessagePort }
  | { readonly kind: 'ping' }

/** Without a principal, the connection can be used only to authenticate. */
export interface Caller extends Pick<Identity, 'address' | 'ceiling'> {
  readonly principal: string | null
  readonly isObserver: boolean
}

export type FromWorker =
  | {
      readonly kind: 'dial'
      readonly to: HostPort
      readonly caller: Caller
      readonly port: MessagePort
    }
  | { readonly kind: 'memory'; readonly memory: SessionStore }
  | { readonly kind: 'internalError'; readonly path: string; readonly stack: string }
  | { readonly kind: 'pong' }

/**
 * The first message on a request's channel. If `body` is null, the main thread pulls the body by
 * sending one message per `Chunk`.
 */
export type Head = Omit<HttpResponse, 'body'> & { readonly body: string | Uint8Array | null }
/** Null ends the body. */
export type Chunk = string | null

/**
 * A response on a connection's channel. The worker sends requests without the size prefix, each
 * after the previous response.
 */
export interface KafkaResponse {
  readonly frame: Uint8Array
  readonly closeReason: string
  readonly login?: Login
}
