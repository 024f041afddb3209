import { must, type LogEvent } from '@trimaran/common'
import { createLoginLink, generateSecret } from '@trimaran/security/login-codes'
import { parseConsoleConfig } from '@trimaran/config/console-config'
import type { ServerConfig } from '@trimaran/config/server-config'
import { LazyConsole } from '@trimaran/server/console/lazy-console'
import type { HttpServer } from '@trimaran/server/http/http-server'
import type { NodeHost } from '@trimaran/server/node-host'
import { loopbackHost } from './node-config.ts'

/** One node's HTTP listener and console. The port and the access key persist across restarts. */
export class NodeConsole {
  readonly #key = generateSecret()
  #hasKey = false
  #port = 0
  #server: HttpServer | null = null
  #console: LazyConsole | null = null

  get port(): number {
    return this.#port
  }

  get url(): string {
    return `http://${loopbackHost}:${this.#port}`
  }

  get link(): string {
    return createLoginLink(this.url, this.#hasKey ? this.#key : null)
  }

  async open(config: ServerConfig, host: NodeHost, logEvent: LogEvent): Promise<void> {
    const [{ serveHttp }, { loadHttpAccess }] = await Promise.all([
      import('@trimaran/server/http/http-server'),
      import('@trimaran/server/http/http-access'),
    ])
    const consoleConfig = must(parseConsoleConfig(config), 'the console configuration is missing')
    this.#hasKey = consoleConfig.hasAccessKey
    const key = consoleConfig.hasAccessKey ? this.#key : null
    this.#console = new LazyConsole({
      config,
      consoleConfig,
      host,
      key,
      startedBy: 'unknown',
      logEvent,
    })
    const address = { host: loopbackHost, port: this.#port }
    const access = await loadHttpAccess(config, logEvent)
    this.#server = await serveHttp(
      address,
      () => host.node,
      null,
      access,
      () => this.#console,
      logEvent,
    )
    this.#port = this.#server.port
    host.warningSources.add(this.#server)
    host.consolePort = this.#port
  }

  async close(): Promise<void> {
    const lazyConsole = this.#console
    this.#server?.close()
    this.#server = null
    this.#console = null
    await lazyConsole?.close()
  }
}
