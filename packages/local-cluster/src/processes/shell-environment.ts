import { allOptionVariables } from '@trimaran/security/jaas'

const isKafkaVariable = (name: string): boolean => name.startsWith('KAFKA_')

/**
 * Returns the environment for a node, without `KAFKA_*` variables, which would override its config
 * file. For example, a `KAFKA_NODE_ID` meant for another Kafka installation would give all nodes
 * the same ID.
 */
export const shellEnvironment = (): NodeJS.ProcessEnv =>
  Object.fromEntries(Object.entries(process.env).filter(([name]) => !isKafkaVariable(name)))

/** Kafka's start script passes variables such as KAFKA_OPTS to the broker's JVM, so they apply. */
export const scriptNodeEnvironment = (): NodeJS.ProcessEnv =>
  Object.fromEntries(
    Object.entries(process.env).filter(
      ([name]) => !isKafkaVariable(name) || allOptionVariables.includes(name),
    ),
  )

/**
 * A Java agent in the shell's JAVA_TOOL_OPTIONS is meant for the user's programs. A node would open
 * a JMX exporter's port on all interfaces, and those programs could then not start.
 */
export function localNodeEnvironment(): NodeJS.ProcessEnv {
  const environment = shellEnvironment()
  for (const name of allOptionVariables)
    if (name in environment)
      environment[name] = environment[name]?.replaceAll(/-javaagent:[^\s"']*/g, '')
  return environment
}

/**
 * Returns the variables that map to broker configs. Others, such as `KAFKA_HOME`, have no effect on
 * a node.
 */
async function ignoredVariables(): Promise<readonly string[]> {
  const names = Object.keys(process.env).filter(isKafkaVariable)
  if (names.length === 0) return []
  const { brokerConfigDef } = await import('@trimaran/metadata')
  const toConfigKey = (name: string): string =>
    name
      .replace(/^KAFKA_(CFG_)?/, '')
      .toLowerCase()
      .replaceAll('_', '.')
  return names.filter(name => brokerConfigDef(toConfigKey(name)) !== undefined)
}

export async function printIgnoredVariables(): Promise<void> {
  const names = await ignoredVariables()
  if (names.length === 0) return
  process.stderr.write(
    `notice: ignoring ${names.join(', ')} from the environment; configure the nodes with --override key=value.\n`,
  )
}
