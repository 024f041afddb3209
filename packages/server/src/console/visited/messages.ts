/**
 * What a node's main thread and its console's worker say to each other. Each HTTP request and each connection of a
 * client has a channel of its own. So either side ends one by closing it, and all end with the worker.
 */
import type { MessagePort } from 'node:worker_threads'
import type { HostPort } from '@trimaran/common'
import type { Question, Reply } from '@trimaran/console/exchange'
import type { Identity, Login, Memory, Policy } from '@trimaran/console/host'
import type { ConsoleSettings } from '@trimaran/console/route'
import type { ConsoleConfig } from '@trimaran/config/console-config'

export interface WorkerData {
  readonly settings: ConsoleSettings
  readonly policy: Policy
  readonly memory: Memory
  readonly mechanisms: ConsoleConfig['mechanisms']
  /** The address under which clients reach this node first. */
  readonly bootstrapServers: string
}

export type ToWorker =
  | { readonly kind: 'question'; readonly question: Question; readonly port: MessagePort }
  | { readonly kind: 'ping' }

/** Without a principal, the connection is for a login. */
export interface Dialler extends Pick<Identity, 'address' | 'ceiling'> {
  readonly principal: string | null
  readonly isObserver: boolean
}

export type FromWorker =
  | {
      readonly kind: 'dial'
      readonly to: HostPort
      readonly by: Dialler
      readonly port: MessagePort
    }
  | { readonly kind: 'memory'; readonly memory: Memory }
  | { readonly kind: 'mistake'; readonly path: string; readonly stack: string }
  | { readonly kind: 'pong' }

/** The first message on the channel of a request. If its body is null, each message from the main thread asks for a `Chunk`. */
export type Head = Omit<Reply, 'body'> & { readonly body: string | Uint8Array | null }
/** Null is the end. */
export type Chunk = string | null

/** On the channel of a connection the worker sends requests without their size, each after the answer to the last. */
export interface Answer {
  readonly frame: Uint8Array
  readonly closeReason: string
  readonly login?: Login
}
