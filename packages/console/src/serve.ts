/** The standalone console: its own HTTP server, connected over TCP to any Kafka cluster. */
import { createHmac } from 'node:crypto'
import { once } from 'node:events'
import { createServer, type IncomingMessage } from 'node:http'
import type { AddressInfo } from 'node:net'
import { hostname } from 'node:os'
import { type ClientSecurity, parseBootstrap } from '@trimaran/client'
import type { Dial } from '@trimaran/client/channel'
import { anonymousPrincipal, userPrincipal } from '@trimaran/common'
import { CliError } from '@trimaran/common/tool'
import {
  isCrossSiteRequest,
  isLoopback,
  isAllowedHost,
  type AllowedHosts,
} from '@trimaran/security/origin-checks'
import { errorResponse, type HttpResponse } from './http-messages.ts'
import { HttpAdapter, send } from './http-adapter.ts'
import {
  type Account,
  type Assets,
  type ConsoleEnvironment,
  type Login,
  newSessionStore,
  type AuthPolicy,
} from './environment.ts'
import { createLoginLink, generateSecret } from '@trimaran/security/login-codes'
import { verifyPassword, passwordMechanisms } from './password-login.ts'
import { startPasswordChecks } from './password-checks.ts'
import type { ConsoleSettings } from './route.ts'
import { Router } from './router.ts'

export interface ConsoleOptions extends Pick<
  ConsoleEnvironment,
  'extraRoutes' | 'extraEvents' | 'isLab'
> {
  readonly bootstrapServers: string
  /** The default is 127.0.0.1. */
  readonly host?: string | undefined
  /** The default is any free port. */
  readonly port?: number | undefined
  /** TLS settings, and the credentials used on behalf of all users. */
  readonly security?: ClientSecurity | undefined
  /**
   * If true, each user logs in with their own Kafka credentials, instead of those in `security`.
   */
  readonly hasSasl?: boolean | undefined
  readonly account?: Account | undefined
  readonly allowedHosts?: readonly string[] | undefined
  readonly settings?: Partial<Omit<ConsoleSettings, 'nodeId'>>
  readonly dial?: Dial
  /** If omitted, only the API is served. */
  readonly assets?: () => Promise<Assets>
  readonly onInternalError?: ConsoleEnvironment['onInternalError']
}

export interface ServedConsole {
  /** The base URL, without a trailing slash. */
  readonly url: string
  /**
   * The console's secret, which scripts send as `Authorization: Bearer KEY`. Null if users log in
   * with Kafka credentials.
   */
  readonly key: string | null
  /** Returns a single-use login link, if there is a key. */
  link(): string
  close(): Promise<void>
}

const connectionsMax = 256
const requestTimeoutMs = 10_000
const passwordIdKey = generateSecret()

function createAuthPolicy({
  security = {},
  hasSasl = false,
  account,
  isLab,
}: ConsoleOptions): AuthPolicy {
  const { sasl, tls } = security
  // Allow local guests only if the console has no credentials, certificate or login of its own.
  // Otherwise a guest would act with the console's identity, and the brokers could not limit its
  // permissions.
  const isOpen = !hasSasl && !isLab && (account ?? sasl ?? tls) === undefined
  return {
    anonymousAccess: isOpen ? 'this machine' : 'nobody',
    principal:
      sasl !== undefined && 'username' in sasl ? userPrincipal(sasl.username) : anonymousPrincipal,
    key: hasSasl ? null : generateSecret(),
    account: account ?? null,
    hasSasl,
  }
}

async function logIn(options: ConsoleOptions, account: Account): Promise<Login | null> {
  const { bootstrapServers, dial, security: baseSecurity } = options
  const security = await verifyPassword(
    { bootstrapServers, dial, security: baseSecurity },
    passwordMechanisms,
    account,
  )
  if (security === null) return null
  const passwordId = createHmac('sha256', passwordIdKey)
    .update(JSON.stringify(security.sasl))
    .digest('base64')
  return { principal: userPrincipal(account.user), security, endsMs: Infinity, passwordId }
}

function createConsoleEnvironment(options: ConsoleOptions): ConsoleEnvironment {
  const { bootstrapServers, dial, extraRoutes, extraEvents, isLab } = options
  const policy = createAuthPolicy(options)
  return {
    settings: {
      nodeId: null,
      bootstrapServers,
      commandConfig:
        policy.hasSasl || options.security?.tls || options.security?.sasl
          ? 'client.properties'
          : null,
      startedBy: 'unknown',
      isReadOnly: false,
      isAlwaysOn: false,
      schemaRegistryUrl: null,
      schemaDir: null,
      schemasTopic: '_schemas',
      ...options.settings,
    },
    policy,
    sessionStore: newSessionStore(),
    assets: options.assets ?? (async () => new Map()),
    pollerIdentity: policy.hasSasl
      ? null
      : { principal: policy.principal, address: '', ceiling: null },
    clientOptionsFor: ({ security = options.security }) => ({ bootstrapServers, security, dial }),
    logIn: account => logIn(options, account),
    onInternalError:
      options.onInternalError ??
      ((path, error) =>
        process.stderr.write(`${path}: ${(error as Error).stack ?? String(error)}\n`)),
    extraRoutes,
    extraEvents,
    isLab,
  }
}

/**
 * Handles health checks and rejects disallowed hosts and origins. Returns null for requests that go
 * to the router.
 */
function handleBeforeRouting(request: IncomingMessage, sites: AllowedHosts): HttpResponse | null {
  const path = request.url?.split('?', 1)[0] ?? ''
  if (path === '/api/health' || path === '/healthz' || path === '/livez') {
    const body = path === '/api/health' ? 'healthy' : 'ok\n'
    return { status: 200, headers: { 'content-type': 'text/plain; charset=utf-8' }, body }
  }
  if (!isAllowedHost(request.headers.host, sites))
    return errorResponse(421, 'This host name is not allowed. Add it with --allowed-host.')
  if (isCrossSiteRequest(request, sites, !path.startsWith('/api/')))
    return errorResponse(
      403,
      'Cross-site requests are not allowed. Add the site with --allowed-host.',
    )
  return null
}

/** Starts a standalone console. The cluster does not have to be running yet. */
export async function serveConsole(options: ConsoleOptions): Promise<ServedConsole> {
  parseBootstrap(options.bootstrapServers)
  const { host: name = '127.0.0.1', port: requestedPort = 0, allowedHosts = [] } = options
  const lower = (each: string): string => each.toLowerCase()
  const sites = {
    serverHosts: [hostname(), name].map(lower),
    allowedHosts: allowedHosts.map(lower),
  }
  const server = createServer({
    requestTimeout: requestTimeoutMs,
    connectionsCheckingInterval: 1000,
  })
  server.maxConnections = connectionsMax
  // As on a node, 0.0.0.0 includes IPv6 where the machine has it.
  const bindHost = name === '0.0.0.0' ? undefined : name
  await once(server.listen(requestedPort, bindHost), 'listening').catch((error: Error) => {
    throw new CliError(`The console cannot listen on ${name}:${requestedPort}: ${error.message}`)
  })
  const { address, port } = server.address() as AddressInfo
  const environment = createConsoleEnvironment(options)
  const router = new Router(environment)
  const { bootstrapServers, dial } = options
  const stopPasswordChecks = startPasswordChecks({ bootstrapServers, dial }, router, error =>
    environment.onInternalError('password check', error),
  )
  const adapter = new HttpAdapter(router.handleRequest)
  server.on('request', (request, response) => {
    const reply = handleBeforeRouting(request, sites)
    void (reply === null
      ? adapter.serve(request, response, isLoopback(address))
      : send(response, reply))
  })
  const displayHost = /^(?:0\.0\.0\.0|::)$/.test(address)
    ? 'localhost'
    : isLoopback(address)
      ? address
      : name
  const url = `http://${displayHost.includes(':') ? `[${displayHost}]` : displayHost}:${port}`
  const { key } = environment.policy
  return {
    url,
    key,
    link: () => createLoginLink(url, key),
    async close() {
      stopPasswordChecks()
      server.close()
      server.closeAllConnections()
      await router.close()
    },
  }
}
