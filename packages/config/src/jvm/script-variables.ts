/** Selects the JVM options that `kafka-server-start` passes to its node. */
import type { Environment } from '../sources/environment.ts'
import { isHandled } from './ignored-options.ts'
import { optionName, readJvmOptions } from './options.ts'

interface ScriptVariables {
  /** The KAFKA_* variables, with the agents and with the options that the node only reports. */
  readonly variables: Environment
  /** The names of the other options, each with its variable. */
  readonly withheld: readonly string[]
}

/**
 * Withholds the system properties that a node would apply, such as a JAAS file. Releases up to
 * 0.6.0 ignored them here, so applying them could change who can authenticate, and separate an
 * upgraded node from its peers.
 */
export function selectScriptVariables(environment: Environment): ScriptVariables {
  const variables: Record<string, string> = {}
  const withheld: string[] = []
  for (const option of readJvmOptions(environment)) {
    const { variable, text } = option
    if (!variable.startsWith('KAFKA_')) continue
    if (isHandled(option, environment)) withheld.push(`${optionName(option)} in ${variable}`)
    else variables[variable] = `${variables[variable] ?? ''} ${text.replaceAll(/\s+/g, '"$&"')}`
  }
  return { variables, withheld }
}
