/** Reports the JVM options and agents of a Kafka deployment that have no effect on a node. */
import { parseSystemProperties } from '@trimaran/security/jaas'
import type { Environment } from '../sources/environment.ts'
import type { ConfigNotice } from '../notices.ts'
import { jaasFileProperty } from '../security/sasl-sources.ts'
import type { ServerConfig } from '../server-config.ts'
import { metricsUrlFields } from './http-urls.ts'
import { type JvmOption, optionName } from './options.ts'

interface Category {
  /** Matches the name of an option or of an environment variable. */
  readonly pattern: RegExp
  readonly level: ConfigNotice['level']
  readonly message: string
  /** Without a hint, the notice says where the metrics are. */
  readonly hint?: string
}

const jmxOption = /^-D(?:com\.sun\.management\.|java\.rmi\.|sun\.rmi\.)/

/** The first match applies. Each category gets one notice. */
const categories: readonly Category[] = [
  {
    pattern: /^(?:KAFKA_)?JMX_/,
    level: 'info',
    message: 'JMX is not supported; the same MBeans are available over HTTP',
  },
  {
    pattern: /^-javaagent:.*jolokia/i,
    level: 'warn',
    message: "the Jolokia agent's port is not opened; http.listener serves /jolokia",
  },
  {
    pattern: /^-javaagent:.*(?:opentelemetry|otel)|^-Dotel\./i,
    level: 'warn',
    message: 'the OpenTelemetry agent is not supported; a collector can scrape /metrics',
  },
  {
    pattern: /^-(?:javaagent|agentlib|agentpath):/,
    level: 'warn',
    message: 'Java agents are not supported',
  },
  {
    pattern: /^-D(?:java\.security\.|javax\.net\.ssl\.|jdk\.(?:tls|certpath)\.|.*checkRevocation)/,
    level: 'warn',
    message: 'JVM security options without effect',
    hint: 'use the ssl.* and sasl.* settings. A JAAS file and a trust store are read only from KAFKA_OPTS, EXTRA_ARGS and JAVA_TOOL_OPTIONS',
  },
  {
    pattern: /^-Xm[xsn]|^-XX:\w*(?:RAM|HeapSize|DirectMemory)/,
    level: 'info',
    message: 'JVM heap options without effect',
    hint: "memory use follows the container's limit, or memory.limit.bytes",
  },
  {
    pattern: /^KAFKA_LOG4J_|^-D(?:log4j|kafka\.logs\.dir)/,
    level: 'info',
    message: 'Log4j configuration without effect',
    hint: 'the node logs to standard output; set log.level and log.format',
  },
  { pattern: /^-/, level: 'info', message: 'JVM options without effect', hint: 'there is no JVM' },
]

/** The system properties that a node reads with `parseSystemProperties`. */
const supportedProperty =
  /^(?:java\.security\.auth\.login\.config|javax\.net\.ssl\.trustStore(?:Password|Type)?|(?:https?\.)?proxy(?:Host|Port|User|Password)|http\.nonProxyHosts|org\.apache\.kafka\.sasl\.oauthbearer\.allowed\.urls|com\.sun\.net\.ssl\.checkRevocation)$/
const runtimeProperty = /^(?:javax?|jdk|sun|com\.sun|log4j2?|otel|kafka\.logs|zookeeper)\./

/** True if a node uses the option, or reports it with the setting that it belongs to. */
function isHandled({ variable, text }: JvmOption, environment: Environment): boolean {
  const [, name] = /^-D([^=]+)/.exec(text) ?? []
  if (name === undefined) return false
  // Strimzi's options are read from every variable.
  if (name.startsWith('oauth.')) return true
  if (!parseSystemProperties({ [variable]: text }).has(name)) return false
  // A JAAS file can refer to any property as `${name}`.
  const hasJaasFile = parseSystemProperties(environment).has(jaasFileProperty)
  return supportedProperty.test(name) || (hasJaasFile && !runtimeProperty.test(name))
}

const ignoredVariable = /^(?:JMX_PORT$|KAFKA_JMX_(?:PORT|HOSTNAME)$|KAFKA_LOG4J_(?!OPTS$))/

/** Lists only names, because values and agent arguments may be secrets. */
export function ignoredOptionNotices(
  config: ServerConfig,
  options: readonly JvmOption[],
  environment: Environment,
): readonly ConfigNotice[] {
  const variables = Object.keys(environment).filter(
    name => ignoredVariable.test(name) && environment[name]?.trim(),
  )
  const ignored = options.filter(option => !isHandled(option, environment))
  // Remote JMX takes many options, so their variable stands for them.
  const jmxVariables = ignored.filter(({ text }) => jmxOption.test(text)).map(each => each.variable)
  const names = ignored.filter(({ text }) => !jmxOption.test(text)).map(optionName)
  const byCategory = Map.groupBy(new Set([...variables, ...jmxVariables, ...names]), name =>
    jmxVariables.includes(name)
      ? categories[0]
      : categories.find(({ pattern }) => pattern.test(name)),
  )
  return categories.flatMap(category => {
    const { level, message, hint } = category
    const matched = byCategory.get(category)
    if (matched === undefined) return []
    const advice = hint === undefined ? metricsUrlFields(config) : { hint }
    return [{ level, message, fields: { ignored: matched, ...advice } }]
  })
}
