import type { IncomingMessage, ServerResponse } from 'node:http'
import { type LogEvent, unexpectedErrorFields } from '@trimaran/common'
import type { ConsoleSettings } from '@trimaran/console/route'
import type { ConsoleConfig } from '@trimaran/config/console-config'
import type { ServerConfig } from '@trimaran/config/server-config'
import type { NodeHost } from '../node-host.ts'
import type { ConsoleThread } from './worker/console-thread.ts'

export interface ConsoleNode {
  readonly config: ServerConfig
  readonly consoleConfig: ConsoleConfig
  readonly host: NodeHost
  /** The console access key, which signs login links; null if the console has none. */
  readonly key: string | null
  readonly startedBy: ConsoleSettings['startedBy']
  /** The administrator's client properties file, if its path is known. */
  readonly commandConfig?: string | undefined
  readonly logEvent: LogEvent
  /** How long the console's worker may be idle before it is stopped. The default is 15 minutes. */
  readonly idleMs?: number | undefined
}

/**
 * Loads the web console on its first request, so that a node whose console is unused pays nothing
 * for it.
 */
export class LazyConsole {
  readonly #node: ConsoleNode
  readonly #openedMs = Date.now()
  #thread: Promise<ConsoleThread> | null = null

  constructor(node: ConsoleNode) {
    this.#node = node
    if (node.consoleConfig.isAlwaysOn) void this.#withThread(thread => thread.ensureStarted())
  }

  serve(request: IncomingMessage, response: ServerResponse, trustsLoopback: boolean): void {
    void this.#withThread(thread =>
      thread.httpAdapter.serve(request, response, trustsLoopback),
    ).then(isDone => {
      if (!isDone) response.destroy()
    })
  }

  async close(): Promise<void> {
    if (this.#thread !== null) await this.#withThread(thread => thread.close())
  }

  /** Never rejects, because an unhandled rejection would terminate the node. */
  async #withThread(use: (thread: ConsoleThread) => unknown): Promise<boolean> {
    try {
      this.#thread ??= import('./worker/console-thread.ts').then(
        loaded => new loaded.ConsoleThread(this.#node, this.#openedMs),
      )
      await use(await this.#thread)
      return true
    } catch (err) {
      this.#node.logEvent('error', 'console failed', unexpectedErrorFields('the console', err))
      return false
    }
  }
}
