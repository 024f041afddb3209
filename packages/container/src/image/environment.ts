/**
 * Interprets the environment variables of the Apache, Confluent, Bitnami and Wurstmeister Kafka
 * images, so that existing compose files work unchanged.
 */
import { spawnSync } from 'node:child_process'
import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { decodeTextFile } from '@trimaran/common/text-file'
import { CliError } from '@trimaran/common/tool'
import { findBitnamiStores } from './certificates.ts'

/**
 * The timeout for `*_COMMAND` variables. The slowest ones query a cloud provider for the hostname.
 */
const commandTimeoutMs = 30_000

export type EnvironmentVariables = Readonly<Record<string, string | undefined>>

export const parseEnvAssignments = (
  args: readonly string[],
  pattern: RegExp,
): EnvironmentVariables =>
  Object.fromEntries(
    args.map(arg => {
      const [, name = '', value = ''] = pattern.exec(arg) ?? []
      return [name, value]
    }),
  )

/** Preprocesses the environment as the entry scripts of common Kafka images do. */
export function preprocessEnvironment(
  environment: EnvironmentVariables,
  secretsDirectory = '/etc/kafka/secrets',
): EnvironmentVariables {
  const variables: Record<string, string | undefined> = { ...environment }
  resolveFileVariables(variables)
  readCredentials(variables, secretsDirectory)
  findBitnamiStores(variables, readVariableFile)
  findBitnamiJaasFile(variables)
  resolveCommandVariables(variables)
  return variables
}

const bitnamiJaasDirectories = [
  'bitnami/kafka/config',
  'opt/bitnami/kafka/config',
  'opt/bitnami/kafka/conf',
]

/** Bitnami's image reads a mounted `kafka_jaas.conf` without any JVM option. */
export function findBitnamiJaasFile(
  variables: Record<string, string | undefined>,
  root = '/',
): void {
  const path = bitnamiJaasDirectories
    .map(each => join(root, each, 'kafka_jaas.conf'))
    .find(existsSync)
  if (path === undefined) return
  // JAVA_TOOL_OPTIONS has the lowest precedence, so an explicit option overrides this one.
  const others = variables['JAVA_TOOL_OPTIONS'] ?? ''
  variables['JAVA_TOOL_OPTIONS'] = `-Djava.security.auth.login.config=${path} ${others}`
}

/** Bitnami's image reads the value of NAME from the file in NAME_FILE, typically for secrets. */
const fileVariable =
  /^((?:KAFKA_CFG_\w+|KAFKA_\w*(?:PASSWORDS?|USERS?|CLUSTER_ID)|CLUSTER_ID))_FILE$/

function resolveFileVariables(variables: Record<string, string | undefined>): void {
  for (const [name, path = ''] of Object.entries(variables)) {
    const [, key] = fileVariable.exec(name) ?? []
    if (key === undefined || path === '') continue
    variables[key] = readVariableFile(name, path)
    delete variables[name]
  }
}

/**
 * Pairs of KAFKA_SSL_… variables. In Apache's and Confluent's images, the first names a file in the
 * secrets directory. The second is set to that file's path (`…_LOCATION`) or content
 * (`…_PASSWORD`).
 */
const sslFileVariables = [
  ['KEYSTORE_FILENAME', 'KEYSTORE_LOCATION'],
  ['TRUSTSTORE_FILENAME', 'TRUSTSTORE_LOCATION'],
  ['KEY_CREDENTIALS', 'KEY_PASSWORD'],
  ['KEYSTORE_CREDENTIALS', 'KEYSTORE_PASSWORD'],
  ['TRUSTSTORE_CREDENTIALS', 'TRUSTSTORE_PASSWORD'],
] as const

function readCredentials(
  variables: Record<string, string | undefined>,
  secretsDirectory: string,
): void {
  for (const [from, to] of sslFileVariables) {
    const name = `KAFKA_SSL_${from}`
    const file = variables[name] ?? ''
    delete variables[name]
    if (file === '') continue
    const path = join(secretsDirectory, file)
    // Apache's and Confluent's images read the file only if a listener is named SSL, so compose
    // files often set both variables. If the file is missing, the direct setting applies.
    if (variables[`KAFKA_SSL_${to}`] && !existsSync(path)) continue
    variables[`KAFKA_SSL_${to}`] = to.endsWith('_LOCATION') ? path : readVariableFile(name, path)
  }
}

function readVariableFile(name: string, path: string): string {
  try {
    return decodeTextFile(readFileSync(path), path).trim()
  } catch (error) {
    throw new CliError(`The file in ${name} cannot be read: ${(error as Error).message}`)
  }
}

const valueCommands = [
  ['BROKER_ID_COMMAND', 'KAFKA_BROKER_ID'],
  ['RACK_COMMAND', 'KAFKA_BROKER_RACK'],
  ['KAFKA_BROKER_ID_COMMAND', 'KAFKA_BROKER_ID'],
  ['KAFKA_NODE_ID_COMMAND', 'KAFKA_NODE_ID'],
  ['KAFKA_CONTROLLER_QUORUM_VOTERS_COMMAND', 'KAFKA_CONTROLLER_QUORUM_VOTERS'],
] as const

/** Wurstmeister's and Bitnami's images use the output of a `*_COMMAND` variable as a value. */
function resolveCommandVariables(variables: Record<string, string | undefined>): void {
  for (const name of ['HOSTNAME_COMMAND', 'PORT_COMMAND']) {
    const command = variables[name] ?? ''
    if (command === '') continue
    const value = runVariableCommand(name, command, variables)
    for (const [key, text = ''] of Object.entries(variables)) {
      if (key.startsWith('KAFKA_')) variables[key] = text.replaceAll(`_{${name}}`, value)
    }
    const hasConfiguredHost = ['ADVERTISED_HOST_NAME', 'ADVERTISED_LISTENERS', 'LISTENERS'].some(
      key => (variables[`KAFKA_${key}`] ?? '') !== '',
    )
    if (name === 'HOSTNAME_COMMAND' && !hasConfiguredHost)
      variables['KAFKA_ADVERTISED_HOST_NAME'] = value
  }
  for (const [name, key] of valueCommands) {
    const command = variables[name] ?? ''
    delete variables[name]
    if (command !== '' && (variables[key] ?? '') === '')
      variables[key] = runVariableCommand(name, command, variables)
  }
}

function runVariableCommand(
  name: string,
  command: string,
  variables: EnvironmentVariables,
): string {
  const { stdout, stderr } = spawnSync('bash', ['--norc', '-c', command], {
    encoding: 'utf8',
    stdio: ['ignore', 'pipe', 'pipe'],
    env: variables,
    timeout: commandTimeoutMs,
  })
  const value = (stdout ?? '').trim()
  if (value !== '') return value
  const errorLine = (stderr ?? '').trim().split('\n', 1)[0] ?? ''
  throw new CliError(
    `${name} produced no output${errorLine === '' ? '' : ` (stderr: "${errorLine}")`}; set the value directly instead`,
  )
}
