import { readFile } from 'node:fs/promises'
import { textOfFile } from '@trimaran/common/text-file'
import { parseJaasConfig, parseJaasFile, type JaasModule } from '@trimaran/security/jaas'
import { filled } from '@trimaran/security/settings'
import type { BearerLogin, PasswordLogin } from '../security.ts'
import { firstOf, wrongProperty, type PropertyReader } from '../tls-properties.ts'
import { bearerCredentialsOf } from './bearer-properties.ts'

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
export async function credentialsOf(reader: PropertyReader): Promise<PasswordLogin | BearerLogin> {
  const { settings } = reader
  const named = firstOf(settings, 'sasl.mechanism', 'sasl.mechanisms')
  const mechanism = mechanisms.find(each => each === named?.value.trim().toUpperCase())
  if (mechanism === undefined) {
    const problem =
      named === undefined
        ? 'it is not set, and its default GSSAPI is not supported'
        : `"${named.value}" is not supported`
    throw wrongProperty(
      named?.key ?? 'sasl.mechanism',
      `${problem}; use one of ${mechanisms.join(', ')}.`,
    )
  }
  for (const key of classKeys) requireBuiltIn(key, filled(settings(key))?.value.trim())
  const username = filled(settings('sasl.username'))?.value
  const hasOwn = username !== undefined && mechanism !== 'OAUTHBEARER'
  const { key, options } = await jaasOf(reader, hasOwn)
  if (mechanism === 'OAUTHBEARER') return bearerCredentialsOf(reader, options)
  const login = {
    mechanism,
    username: username ?? options.get('username') ?? '',
    password: filled(settings('sasl.password'))?.value ?? options.get('password') ?? '',
  }
  if (login.username === '' || login.password === '') {
    const module = mechanism === 'PLAIN' ? 'plain.Plain' : 'scram.Scram'
    throw wrongProperty(
      key,
      `${mechanism} requires a username and a password. Set it to org.apache.kafka.common.security.${module}LoginModule required username="…" password="…"; or set sasl.username and sasl.password.`,
    )
  }
  if (options.get('tokenauth')?.toLowerCase() !== 'true') return login
  if (mechanism === 'PLAIN')
    throw wrongProperty(
      key,
      'a delegation token needs sasl.mechanism=SCRAM-SHA-256 or SCRAM-SHA-512.',
    )
  return { ...login, isDelegationToken: true }
}

function requireBuiltIn(key: string, className: string | undefined): void {
  if (className === undefined || builtInClass.test(className)) return
  // Print only what looks like a class name: after a missing quote, this could be a password.
  const name = /^(\w+\.){2,}\w+$/.test(className) ? className : 'the configured class'
  throw wrongProperty(
    key,
    `${name} is a custom Java class, which is not supported; use Kafka's built-in classes.`,
  )
}

/**
 * Returns the JAAS options and their source. Properties take precedence over the JAAS file in
 * KAFKA_OPTS.
 */
async function jaasOf(
  { settings, systemProperties }: PropertyReader,
  hasOwnName: boolean,
): Promise<{ readonly key: string; readonly options: JaasModule['options'] }> {
  const text = filled(settings('sasl.jaas.config'))
  const path = hasOwnName
    ? undefined
    : systemProperties.get(jaasFileKey)?.replace(/^=?(file:(\/\/)?)?/, '')
  if (text === undefined && path === undefined)
    return { key: 'sasl.jaas.config', options: new Map() }
  const key = text?.key ?? `KafkaClient in ${path}`
  const module =
    text === undefined
      ? await moduleOfFile(path ?? '', systemProperties)
      : parseJaasConfig(key, text.value)
  requireBuiltIn(key, module?.className)
  return module === undefined
    ? { key: 'sasl.jaas.config', options: new Map() }
    : { key, options: module.options }
}

/**
 * Returns undefined if there is no KafkaClient section, which is common in a broker's container.
 */
async function moduleOfFile(
  path: string,
  systemProperties: ReadonlyMap<string, string>,
): Promise<JaasModule | undefined> {
  const bytes = await readFile(path).catch((error: Error) => {
    throw wrongProperty(`${jaasFileKey} of KAFKA_OPTS`, `the file cannot be read: ${error.message}`)
  })
  return parseJaasFile(path, textOfFile(bytes), systemProperties).get('KafkaClient')?.[0]
}
