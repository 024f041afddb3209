/** Converts Java and librdkafka `sasl.*` client properties to credentials. */
import { readFile } from 'node:fs/promises'
import { decodeTextFile } from '@trimaran/common/text-file'
import { parseJaasConfig, parseJaasFile, type JaasModule } from '@trimaran/security/jaas'
import { nonBlank } from '@trimaran/security/settings'
import type { BearerLogin, PasswordLogin } from '../security/security.ts'
import { firstSetting, invalidProperty, type PropertyReader } from '../security/tls-properties.ts'
import { parseBearerCredentials } from './bearer-properties.ts'

const mechanisms = ['PLAIN', 'SCRAM-SHA-256', 'SCRAM-SHA-512', 'OAUTHBEARER'] as const
const jaasFileKey = 'java.security.auth.login.config'

/**
 * Kafka's built-in login modules and callback handlers, which this client reimplements. The pattern
 * also covers the `secured` subpackage of Kafka 3.
 */
const builtInClass =
  /^org\.apache\.kafka\.common\.security\.(plain|scram|oauthbearer|authenticator)\./
const classKeys = [
  'sasl.login.class',
  'sasl.login.callback.handler.class',
  'sasl.client.callback.handler.class',
]

/** Reads the `sasl.*` properties. */
export async function parseCredentials(
  reader: PropertyReader,
): Promise<PasswordLogin | BearerLogin> {
  const { settings } = reader
  const mechanismSetting = firstSetting(settings, 'sasl.mechanism', 'sasl.mechanisms')
  const mechanism = mechanisms.find(each => each === mechanismSetting?.value.trim().toUpperCase())
  if (mechanismSetting?.value.trim().toUpperCase() === 'AWS_MSK_IAM')
    throw invalidProperty(
      mechanismSetting.key,
      'AWS_MSK_IAM is not supported, but MSK accepts IAM tokens with OAUTHBEARER on the same port. Replace the sasl.* properties with sasl.mechanism=OAUTHBEARER, and supply the token with --source-token-command (trimaran mirror) or a file: URL in sasl.oauthbearer.token.endpoint.url.',
    )
  if (mechanism === undefined) {
    const problem =
      mechanismSetting === undefined
        ? 'it is not set, and its default GSSAPI is not supported'
        : `"${mechanismSetting.value}" is not supported`
    throw invalidProperty(
      mechanismSetting?.key ?? 'sasl.mechanism',
      `${problem}; use one of ${mechanisms.join(', ')}.`,
    )
  }
  for (const key of classKeys) requireBuiltIn(key, nonBlank(settings(key))?.value.trim())
  const username = nonBlank(settings('sasl.username'))?.value
  const hasUsernameProperty = username !== undefined && mechanism !== 'OAUTHBEARER'
  const { key, options } = await loadJaasOptions(reader, hasUsernameProperty)
  if (mechanism === 'OAUTHBEARER') return parseBearerCredentials(reader, options)
  const credentials = {
    mechanism,
    username: username ?? options.get('username') ?? '',
    password: nonBlank(settings('sasl.password'))?.value ?? options.get('password') ?? '',
  }
  if (credentials.username === '' || credentials.password === '') {
    const module = mechanism === 'PLAIN' ? 'plain.Plain' : 'scram.Scram'
    throw invalidProperty(
      key,
      `${mechanism} requires a username and a password. Set it to org.apache.kafka.common.security.${module}LoginModule required username="…" password="…"; or set sasl.username and sasl.password.`,
    )
  }
  if (options.get('tokenauth')?.toLowerCase() !== 'true') return credentials
  if (mechanism === 'PLAIN')
    throw invalidProperty(
      key,
      'a delegation token needs sasl.mechanism=SCRAM-SHA-256 or SCRAM-SHA-512.',
    )
  return { ...credentials, isDelegationToken: true }
}

function requireBuiltIn(key: string, className: string | undefined): void {
  if (className === undefined || builtInClass.test(className)) return
  // Print only what looks like a class name: after a missing quote, this could be a password.
  const name = /^(\w+\.){2,}\w+$/.test(className) ? className : 'the configured class'
  throw invalidProperty(
    key,
    `${name} is a custom Java class, which is not supported; use Kafka's built-in classes.`,
  )
}

/**
 * Returns the JAAS options and their source. Properties take precedence over the JAAS file in
 * KAFKA_OPTS.
 */
async function loadJaasOptions(
  { settings, systemProperties, providers }: PropertyReader,
  hasUsername: boolean,
): Promise<{ readonly key: string; readonly options: JaasModule['options'] }> {
  const text = nonBlank(settings('sasl.jaas.config'))
  const path = hasUsername
    ? undefined
    : systemProperties.get(jaasFileKey)?.replace(/^=?(file:(\/\/)?)?/, '')
  if (text === undefined && path === undefined)
    return { key: 'sasl.jaas.config', options: new Map() }
  const key = text?.key ?? `KafkaClient in ${path}`
  const module =
    text === undefined
      ? await readClientLoginModule(path ?? '', { systemProperties, providers })
      : parseJaasConfig(key, text.value)
  requireBuiltIn(key, module?.className)
  return module === undefined
    ? { key: 'sasl.jaas.config', options: new Map() }
    : { key, options: module.options }
}

/**
 * Reads the KafkaClient section of a JAAS file. Returns undefined if there is none, which is common
 * in a broker's container.
 */
async function readClientLoginModule(
  path: string,
  { systemProperties, providers }: Pick<PropertyReader, 'systemProperties' | 'providers'>,
): Promise<JaasModule | undefined> {
  const bytes = await readFile(path).catch((error: Error) => {
    throw invalidProperty(
      `${jaasFileKey} of KAFKA_OPTS`,
      `the file cannot be read: ${error.message}`,
    )
  })
  // The other sections are for a node, which has its own providers.
  const resolve = (reference: string, section: string): string =>
    section === 'KafkaClient' ? providers.resolveJaasReference(path, reference) : reference
  const text = decodeTextFile(bytes, path, message =>
    invalidProperty(`${jaasFileKey} of KAFKA_OPTS`, message),
  )
  return parseJaasFile(path, text, systemProperties, resolve).get('KafkaClient')?.[0]
}
