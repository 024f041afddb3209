/** Serves /metrics on the ports that a Kafka deployment gives to the JMX exporter agent. */
import { ClusterError, type LogEvent } from '@trimaran/common'
import type { ExporterListener, ServerConfig } from '@trimaran/config/server-config'
import type { ClusterNode } from '../node.ts'
import { loadHttpAccess, readAllowedHosts } from './http-access.ts'
import { serveHttp } from './http-server.ts'

/** Call it once the node has bound its other ports, so that it cannot take one of them. */
export async function serveExporterPorts(
  config: ServerConfig,
  node: () => ClusterNode | null,
  logEvent: LogEvent,
): Promise<void> {
  for (const listener of config.exporterListeners ?? []) {
    await serveExporterPort(listener, config, node, logEvent).catch((error: unknown) => {
      if (!(error instanceof ClusterError)) throw error
      const { message } = error.code === 'CANNOT_LISTEN' ? (error.cause as Error) : error
      const fields = { port: listener.port, reason: message }
      logEvent('warn', "the JMX exporter agent's port is not opened", fields)
    })
  }
}

async function serveExporterPort(
  listener: ExporterListener,
  config: ServerConfig,
  node: () => ClusterNode | null,
  logEvent: LogEvent,
): Promise<void> {
  const { host, port, isProtected } = listener
  const allowedHosts = readAllowedHosts(config, listener)
  const loaded = await loadHttpAccess(config, logEvent)
  // The agent makes no exception for local requests.
  const trustsLoopback = loaded.trustsLoopback && !isProtected
  const access = { ...loaded, ...allowedHosts, trustsLoopback, isMetricsOnly: true }
  await serveHttp(listener, node, null, access, null, logEvent).catch((error: unknown) => {
    access.https?.close()
    throw error
  })
  logEvent('info', "/metrics is served on the JMX exporter agent's port", {
    host,
    port,
    scheme: access.https === null ? 'http' : 'https',
    requiresToken: access.isSecured,
    note: "the agent's rules are not applied, so the series have their standard names",
  })
  if (access.isSecured && access.token === null) {
    logEvent('warn', "scrapes of the JMX exporter agent's port are rejected", {
      port,
      hint: 'this node is secured: set http.token, and configure Prometheus to send it',
    })
  }
}
