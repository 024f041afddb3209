import type { ServerConfig } from '../server-config.ts'
import type { Environment } from '../sources/environment.ts'
import { ignoredOptionNotices } from './ignored-options.ts'
import { isJmxExporter, withExporterPorts } from './jmx-exporter.ts'
import { readJvmOptions } from './options.ts'

/** Adds the ports of JMX exporter agents, and notices about the options that have no effect. */
export function applyJvmOptions(original: ServerConfig, environment: Environment): ServerConfig {
  const options = readJvmOptions(environment)
  const config = withExporterPorts(original, options.filter(isJmxExporter))
  const others = options.filter(option => !isJmxExporter(option))
  const notices = [...config.notices, ...ignoredOptionNotices(config, others, environment)]
  return { ...config, notices }
}
