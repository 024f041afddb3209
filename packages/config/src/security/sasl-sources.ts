/**
 * SASL users come from a listener's `sasl.jaas.config`, a JAAS file, or the variables of Bitnami's
 * image. This module converts the latter two to `sasl.jaas.config` keys, so that listeners and
 * links only read properties.
 */
import { readFileSync } from 'node:fs'
import { type SecurityProtocol, usesSasl } from '@trimaran/common'
import { decodeTextFile } from '@trimaran/common/text-file'
import { ConfigProviders } from '@trimaran/security/config-providers'
import {
  formatJaasConfig,
  type JaasFile,
  parseJaasFile,
  parseSystemProperties,
} from '@trimaran/security/jaas'
import { createSettingsLookup } from '@trimaran/security/settings'
import type { Environment } from '../sources/environment.ts'
import { formatCredentialForPassword } from '../bootstrap/initial-users.ts'
import { splitList } from '../network/listeners.ts'
import { badConfig } from '../notices.ts'
import { controllerListenerNames } from '../quorum/quorum-config.ts'

const kafkaSecurity = 'org.apache.kafka.common.security'
/** The supported mechanisms and their login modules. */
export const loginModules: ReadonlyMap<string, string> = new Map([
  ['PLAIN', `${kafkaSecurity}.plain.PlainLoginModule`],
  ['SCRAM-SHA-256', `${kafkaSecurity}.scram.ScramLoginModule`],
  ['SCRAM-SHA-512', `${kafkaSecurity}.scram.ScramLoginModule`],
  ['OAUTHBEARER', `${kafkaSecurity}.oauthbearer.OAuthBearerLoginModule`],
])

export const jaasKeyOf = (listener: string, mechanism: string): string =>
  `listener.name.${listener}.${mechanism}.sasl.jaas.config`.toLowerCase()

export const mechanismsKey = 'sasl.enabled.mechanisms'
export const jaasFileProperty = 'java.security.auth.login.config'

export const readEnabledMechanisms = (
  properties: ReadonlyMap<string, string>,
  listener: string,
): readonly string[] => [
  ...new Set(splitList(createSettingsLookup(properties, listener)(mechanismsKey)?.value ?? '')),
]

/**
 * Returns the mechanisms that need a JAAS config on this listener. They include the controller
 * mechanism, which a broker need not enable because it only connects to that listener.
 */
export function jaasMechanismsOf(
  properties: ReadonlyMap<string, string>,
  listener: string,
): readonly string[] {
  const controllerMechanism = controllerListenerNames(properties).includes(listener)
    ? properties.get('sasl.mechanism.controller.protocol')
    : undefined
  return [...readEnabledMechanisms(properties, listener), ...splitList(controllerMechanism ?? '')]
}

/** Adds the missing JAAS keys to `properties`, for each mechanism of each SASL listener. */
export function addJaasKeys(
  properties: Map<string, string>,
  environment: Environment,
  protocols: ReadonlyMap<string, SecurityProtocol>,
): void {
  const listeners = [...protocols].filter(([, protocol]) => usesSasl(protocol))
  if (listeners.length === 0) return
  const users = bitnamiUsers(environment)
  const isBitnami =
    Object.values(users).flat().length > 0 ||
    parseSystemProperties(environment).get(jaasFileProperty)?.includes('/bitnami/kafka/') === true
  if (isBitnami && !properties.get(mechanismsKey))
    properties.set(mechanismsKey, 'PLAIN,SCRAM-SHA-256,SCRAM-SHA-512')
  addScramUsers(
    properties,
    users,
    listeners.flatMap(([listener]) => readEnabledMechanisms(properties, listener)),
  )
  let file: JaasFile | undefined
  for (const [listener] of listeners) {
    const isController = controllerListenerNames(properties).includes(listener)
    const nodeUsers = isController
      ? users.controller
      : isInterBroker(properties, listener)
        ? users.broker
        : []
    const userPasswords = isController ? nodeUsers : [...users.clients, ...nodeUsers]
    for (const mechanism of jaasMechanismsOf(properties, listener)) {
      const className = loginModules.get(mechanism)
      const key = jaasKeyOf(listener, mechanism)
      if (className === undefined || properties.get(key)) continue
      file ??= readJaasFile(properties, environment)
      const section = file.get(`${listener.toLowerCase()}.KafkaServer`) ?? file.get('KafkaServer')
      const modules = (section ?? []).filter(module => module.className === className)
      // As in Kafka, the first module that sets an option takes precedence.
      const options = new Map(modules.toReversed().flatMap(module => [...module.options]))
      if (mechanism !== 'OAUTHBEARER')
        for (const [name, password] of nodeUsers)
          options.set('username', name).set('password', password)
      if (mechanism === 'PLAIN')
        for (const [name, password] of userPasswords) options.set(`user_${name}`, password)
      if (modules.length + options.size > 0)
        properties.set(key, formatJaasConfig({ className, options }))
    }
  }
}

/** Bitnami's users also become initial SCRAM credentials. */
function addScramUsers(
  properties: Map<string, string>,
  users: BitnamiUsers,
  enabled: readonly string[],
): void {
  const texts = (['SCRAM-SHA-256', 'SCRAM-SHA-512'] as const).flatMap(mechanism => {
    const userPasswords = new Map([
      ...(enabled.includes(mechanism) ? users.clients : []),
      ...(properties.get('sasl.mechanism.inter.broker.protocol') === mechanism ? users.broker : []),
      ...(properties.get('sasl.mechanism.controller.protocol') === mechanism
        ? users.controller
        : []),
    ])
    return [...userPasswords].map(([name, password]) =>
      formatCredentialForPassword(mechanism, name, password),
    )
  })
  const key = 'initial.scram.credentials'
  if (texts.length > 0) properties.set(key, [...texts, properties.get(key) ?? ''].join(' '))
}

/** Returns the mechanism with which nodes authenticate on this listener, if one is configured. */
export function nodeMechanismOf(
  properties: ReadonlyMap<string, string>,
  listener: string,
): string | undefined {
  if (controllerListenerNames(properties)[0] === listener)
    return properties.get('sasl.mechanism.controller.protocol')
  return isInterBroker(properties, listener)
    ? properties.get('sasl.mechanism.inter.broker.protocol')
    : undefined
}

const isInterBroker = (properties: ReadonlyMap<string, string>, listener: string): boolean =>
  (
    properties.get('inter.broker.listener.name') || properties.get('security.inter.broker.protocol')
  )?.toUpperCase() === listener

function readJaasFile(properties: ReadonlyMap<string, string>, environment: Environment): JaasFile {
  const systemProperties = parseSystemProperties(environment)
  // A second `=` tells Java to read no other file, and the value may be a URL.
  const path = systemProperties.get(jaasFileProperty)?.replace(/^=?(?:file:(?:\/\/)?)?/, '')
  if (path === undefined) return new Map()
  let bytes: Uint8Array
  try {
    bytes = readFileSync(path)
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException
    throw badConfig(
      `-D${jaasFileProperty}: cannot read ${path} (${code}); mount the file, and make it readable by this user`,
    )
  }
  const text = decodeTextFile(bytes, `-D${jaasFileProperty}: ${path}`, badConfig)
  const providers = new ConfigProviders(properties, environment)
  // The other sections are for clients, which have their own providers.
  return parseJaasFile(path, text, systemProperties, (reference, section) =>
    section.endsWith('KafkaServer') ? providers.resolveJaasReference(path, reference) : reference,
  )
}

type UserPassword = readonly [name: string, password: string]
type BitnamiUsers = Readonly<Record<'clients' | 'broker' | 'controller', readonly UserPassword[]>>

/**
 * Reads the users from the variables of Bitnami's image. A user without a password is an error,
 * whereas that image would assign a well-known default password.
 */
function bitnamiUsers(environment: Environment): BitnamiUsers {
  const userPasswords = (
    usersName: string,
    passwordsName: string,
    defaultUser: string,
  ): UserPassword[] => {
    const readListVariable = (name: string): readonly string[] =>
      splitList(environment[name] ?? '', name.endsWith('S') ? /[,;\s]/ : /\n/)
    const [usernames, passwords] = [readListVariable(usersName), readListVariable(passwordsName)]
    const users = usernames.length === 0 && passwords.length > 0 ? [defaultUser] : usernames
    if (users.length !== passwords.length) {
      throw badConfig(
        `${usersName} has ${users.length} entries, but ${passwordsName} has ${passwords.length}; give each user a password`,
      )
    }
    return users.map((user, index) => [user, passwords[index] as string])
  }
  return {
    clients: userPasswords('KAFKA_CLIENT_USERS', 'KAFKA_CLIENT_PASSWORDS', 'user'),
    broker: userPasswords('KAFKA_INTER_BROKER_USER', 'KAFKA_INTER_BROKER_PASSWORD', 'user'),
    controller: userPasswords(
      'KAFKA_CONTROLLER_USER',
      'KAFKA_CONTROLLER_PASSWORD',
      'controller_user',
    ),
  }
}
