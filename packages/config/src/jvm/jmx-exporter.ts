/**
 * Decides which ports of Prometheus JMX exporter agents a node opens. A problem never prevents
 * startup, because clients do not depend on the metrics port.
 */
import { type HostPort, isWildcardHost } from '@trimaran/common'
import { readExporterFile } from '../exporter-file.lazy.ts'
import { hasHttpTls } from '../security/http-tls.ts'
import type { ConfigNotice } from '../notices.ts'
import { serviceAddresses } from '../network/http-services.ts'
import { hasSecret } from '../security/secrets.ts'
import type { ExporterListener, ServerConfig } from '../server-config.ts'
import type { ExporterFile } from './exporter-file.ts'
import { metricsUrlFields } from './http-urls.ts'
import { type JvmOption, optionName } from './options.ts'

/** Deployments often rename the jar. The isolator agent has different arguments. */
export const isJmxExporter = (option: JvmOption): boolean =>
  /^-javaagent:(?!.*(?:isolator|jolokia)).*(?:prometheus|jmx[-_]?exporter)/i.test(
    optionName(option),
  )

/** `[HOST:]PORT:FILE`. With only a file, the agent opens no port and exports to OpenTelemetry. */
const agentArguments = /^[^=]*=(?:([\w.-]+):|\[([\w:.%]+)\]:)?(\d{1,5}):(.+)$/

interface Agent extends HostPort {
  readonly path: string
  readonly file: ExporterFile
}

function parseAgent({ text }: JvmOption): Agent | null {
  const [, name, ipv6, digits, path] = agentArguments.exec(text) ?? []
  const port = Number(digits)
  if (path === undefined || port < 1 || port > 65_535) return null
  return { host: name ?? ipv6 ?? '0.0.0.0', port, path, file: readExporterFile(path) }
}

const overlaps = (a: HostPort, b: HostPort): boolean =>
  a.port === b.port && (a.host === b.host || isWildcardHost(a.host) || isWildcardHost(b.host))

export function withExporterPorts(
  original: ServerConfig,
  options: readonly JvmOption[],
): ServerConfig {
  if (options.length === 0) return original
  const agents = options.map(parseAgent)
  const config = withoutConflictingDefault(original, agents)
  const exporterListeners: ExporterListener[] = []
  const notices = [...config.notices]
  for (const [index, { variable }] of options.entries()) {
    const agent = agents[index] ?? null
    const problem = agent === null ? noPort : findProblem(agent, config, exporterListeners)
    if (problem !== null) {
      notices.push({
        level: 'warn',
        message: "the JMX exporter agent's port is not opened",
        fields: { variable, port: agent?.port, ...metricsUrlFields(config), ...problem },
      })
    } else if (agent !== null) {
      const { host, port, file } = agent
      exporterListeners.push({ host, port, isProtected: file.hasTls || file.hasAuthentication })
      notices.push(...pathNotices(agent))
    }
  }
  return { ...config, exporterListeners, notices }
}

/**
 * The image's default HTTP port is also a common choice for the agent. A deployment that publishes
 * it for Prometheus must not publish the console with it, so the default gives way.
 */
function withoutConflictingDefault(
  config: ServerConfig,
  agents: readonly (Agent | null)[],
): ServerConfig {
  const { httpListener } = config
  if (httpListener?.isDefaultPort !== true) return config
  if (!agents.some(agent => agent?.port === httpListener.port)) return config
  const notice: ConfigNotice = {
    level: 'warn',
    message: 'http.listener uses a free port, because a JMX exporter agent has its default port',
    fields: {
      port: httpListener.port,
      hint: 'set http.listener to give the console and the health endpoints a fixed port',
    },
  }
  const notices = [...config.notices, notice]
  return { ...config, httpListener: { ...httpListener, port: 0 }, notices }
}

interface Problem {
  readonly reason: string
  readonly hint?: string
}

const noPort: Problem = {
  reason: "the agent's arguments are not [HOST:]PORT:FILE, and OTLP export is not supported",
}

function findProblem(
  agent: Agent,
  config: ServerConfig,
  earlier: readonly HostPort[],
): Problem | null {
  const { httpListener, registryListener, proxyListener, properties } = config
  if (httpListener !== null && overlaps(agent, httpListener)) {
    return {
      reason:
        "http.listener has this port, and serves the console too; the agent's file is ignored",
      hint: 'move http.listener to another port to serve only /metrics on this one',
    }
  }
  const services = [registryListener, proxyListener].flatMap(serviceAddresses)
  const taken = [...config.listeners, config.nodeListener, ...services, ...earlier]
  if (taken.some(address => overlaps(agent, address)))
    return { reason: 'another listener of this node has this port' }
  const { path, file } = agent
  const missing = [
    ...(file.hasAuthentication && !hasSecret(properties, 'http.token') ? ['http.token'] : []),
    ...(file.hasTls && !hasHttpTls(properties) ? ['http.ssl.enable=true'] : []),
  ].join(' and ')
  if (missing === '') return null
  if (file.problem === undefined)
    return { reason: `${path} requires authentication or TLS`, hint: `set ${missing}` }
  return {
    reason: `cannot read ${path} (${file.problem}), which may require authentication or TLS`,
    hint: `provide a valid file there, or set ${missing}`,
  }
}

function pathNotices({ port, file: { metricsPath } }: Agent): readonly ConfigNotice[] {
  if (metricsPath === '/metrics') return []
  const message = "the JMX exporter agent's port serves /metrics instead of the path in its file"
  return [{ level: 'warn', message, fields: { port, ignored: metricsPath } }]
}
