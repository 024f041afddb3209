const isOfKafka = (name: string): boolean => name.startsWith('KAFKA_')

/**
 * Returns the shell's environment for a node, without `KAFKA_*`: a node takes these variables for settings that
 * override its file. With the `KAFKA_NODE_ID` of some other Kafka, all nodes would have the same id.
 */
export const shellEnvironment = (): NodeJS.ProcessEnv =>
  Object.fromEntries(Object.entries(process.env).filter(([name]) => !isOfKafka(name)))

/** Returns variables that a node would take for settings. `KAFKA_HOME` and the like mean nothing to it. */
async function ignoredNames(): Promise<readonly string[]> {
  const names = Object.keys(process.env).filter(isOfKafka)
  if (names.length === 0) return []
  const { brokerConfigDef } = await import('@trimaran/metadata')
  const keyOf = (name: string): string =>
    name
      .replace(/^KAFKA_(CFG_)?/, '')
      .toLowerCase()
      .replaceAll('_', '.')
  return names.filter(name => brokerConfigDef(keyOf(name)) !== undefined)
}

export async function printIgnored(): Promise<void> {
  const names = await ignoredNames()
  if (names.length === 0) return
  process.stderr.write(
    `notice: the nodes do not get ${names.join(', ')} of this shell; give them settings with --override key=value.\n`,
  )
}
