import {
  type Environment,
  type EnvironmentConfig,
  readEnvironment,
  withoutHosts,
} from './environment.ts'
import type { ConfigNotice } from '../notices.ts'
import { parseServerProperties } from './properties-file.ts'
import { StaticConfigResolver } from './provider-references.ts'
import type { ConfigSources } from '../server-config.ts'

type Properties = ReadonlyMap<string, string>

export interface MergedSources {
  /**
   * The merged properties before config provider references are resolved. In all other fields they
   * are resolved.
   */
  readonly original: Properties
  readonly resolved: Properties
  /** For the object store's keys, which are resolved only if tiered storage is enabled. */
  readonly resolver: StaticConfigResolver
  readonly fromEnvironment: EnvironmentConfig
  readonly addScram: readonly string[]
  readonly notices: readonly ConfigNotice[]
}

/**
 * Merges the config sources and then resolves provider references, so that one source can declare
 * the provider that another uses. Throws BAD_CONFIG.
 */
export function mergeSources(sources: ConfigSources): MergedSources {
  const { file = '', environment = {}, overrides = {}, addScram = [] } = sources
  const fromEnvironment = readEnvironment(environment)
  const entries = [
    ...parseServerProperties(file),
    ...fromEnvironment.properties,
    ...Object.entries(overrides),
  ]
  const original = new Map(entries)
  const variables: Environment = sources.providerEnvironment ?? { ...process.env, ...environment }
  const resolver = new StaticConfigResolver(original, variables)
  const resolved = resolver.properties()
  const notices = [...fromEnvironment.notices]
  if (
    entries.some(
      ([key, text]) =>
        key === 'initial.acls' && /\bdeny\b/i.test(text) && text !== original.get(key),
    )
  ) {
    const message = 'a value with DENY rules is replaced by the environment or an override'
    notices.push({ level: 'warn', message, fields: { key: 'initial.acls' } })
  }
  return {
    original,
    resolved,
    resolver,
    fromEnvironment: resolveEnvironment(fromEnvironment, resolver),
    addScram: addScram.map(text => resolver.credential('--add-scram', text)),
    notices: [...notices, ...resolver.notices(resolved)],
  }
}

function resolveEnvironment(
  unresolved: EnvironmentConfig,
  resolver: StaticConfigResolver,
): EnvironmentConfig {
  const key = 'advertised.listeners'
  return {
    ...unresolved,
    variables: resolver.variables(unresolved.variables),
    formatArguments: resolver.credential('STORAGE_FORMAT_ARGS', unresolved.formatArguments),
    // Resolve references before removing the hosts, because the colon in `${provider:key}` would be
    // mistaken for the one before the port.
    listeners:
      unresolved.listeners &&
      withoutHosts(
        resolver.value(
          key,
          unresolved.variables['KAFKA_ADVERTISED_LISTENERS'] ?? unresolved.listeners,
        ),
      ),
  }
}
