import { Semaphore } from '@trimaran/common'
import {
  configKey,
  type ControllerRequests,
  controllerStatePrefix,
  parseConfigResource,
  deadLetterFormatVersion,
  deadLetterShareVersion,
  featureLevelOf,
  groupConfigs,
  type Image,
  minIsrOriginKey,
  toggleableFeatures,
} from '@trimaran/metadata'
import { reportProblems, unknownOptionMessage } from '../support/arguments.ts'
import { type Admin, requireSuccess } from './admin.ts'
import { stringifyConfigs, type ConfigValues } from './options.ts'

type ResourceChanges = ControllerRequests['alterConfigs']['request']['resources'][number]

/** A group has about a dozen configs, and one request can write at most 10,000 metadata records. */
const resourcesPerRequest = 500

/**
 * Sets group configs, and reverts runtime changes to broker configs, group configs and feature
 * levels.
 */
export class DynamicConfigs {
  readonly #admin: Admin
  #initialImage: Image | undefined
  readonly #updates = new Semaphore(1)

  constructor(admin: Admin) {
    this.#admin = admin
  }

  saveInitialState(): void {
    this.#initialImage = this.#admin.nodes.image ?? undefined
  }

  keepAcrossResets(key: ReturnType<typeof configKey>, name: string, value: string): void {
    const initial = this.#initialImage
    const values = new Map(initial?.configs.get(key)).set(name, value)
    this.#initialImage = initial && {
      ...initial,
      configs: new Map(initial.configs).set(key, values),
    }
  }

  async configureGroup(groupId: string, settings: ConfigValues): Promise<void> {
    // The controller validates the values, because their bounds depend on the cluster's config.
    const unknown = Object.keys(settings).filter(key => !groupConfigs.has(key))
    reportProblems(
      'configureGroup',
      unknown.map(key => unknownOptionMessage(key, [...groupConfigs.keys()])),
    )
    const changes = diffConfigs(undefined, new Map(Object.entries(stringifyConfigs(settings))))
    const resource = { resourceType: 'group', resourceName: groupId, changes } as const
    // Each update waits to see its own values, which a concurrent one could overwrite first.
    await this.#updates.run(() => this.alter(`group ${groupId}`, [resource]))
  }

  /** Resolves when the changes have propagated. Errors begin with `subject`. */
  async alter(subject: string, resources: readonly ResourceChanges[]): Promise<void> {
    for (let start = 0; start < resources.length; start += resourcesPerRequest) {
      const response = await this.#admin.request('alterConfigs', {
        validateOnly: false,
        resources: resources.slice(start, start + resourcesPerRequest),
      })
      for (const outcome of response.resources) requireSuccess(subject, outcome)
    }
    await this.#admin.awaitPropagation(
      ({ configs }) =>
        resources.every(({ resourceType, resourceName, changes }) => {
          const values = configs.get(configKey(resourceType, resourceName))
          return changes.every(({ name, value }) => (values?.get(name) ?? null) === value)
        }),
      `${subject}: the configs did not propagate to all nodes`,
    )
  }

  async restore(): Promise<void> {
    const current = this.#admin.nodes.image ?? undefined
    const initial = this.#initialImage
    if (current === undefined || initial === undefined) return
    await this.#restoreFeatures(current, initial)
    if (current.configs === initial.configs) return
    const resources = [...new Set([...current.configs.keys(), ...initial.configs.keys()])]
      .map(key => ({
        ...parseConfigResource(key),
        changes: revertingChanges(current.configs.get(key), initial.configs.get(key)),
      }))
      .filter(resource => resource.resourceType !== 'topic' && resource.changes.length > 0)
    await this.alter('reset', resources)
  }

  async #restoreFeatures(current: Image, initial: Image): Promise<void> {
    // Level 1 would count as a downgrade, and deny the next test its dead-letter queue.
    const defaultLevel = (name: string): number =>
      name === 'share.version' && current.formatVersion >= deadLetterFormatVersion
        ? deadLetterShareVersion
        : 1
    // These are the features that can be enabled and disabled at run time.
    const updates = toggleableFeatures
      // The startup image may have been captured just before the features were enabled.
      .map(name => ({
        name,
        level: initial.featureLevels.get(name) ?? defaultLevel(name),
        allowsDowngrade: true,
      }))
      .filter(
        ({ name, level }) =>
          current.featureLevels.has(name) && featureLevelOf(current, name) !== level,
      )
    if (updates.length === 0) return
    requireSuccess(
      'features',
      await this.#admin.request('updateFeatures', {
        validateOnly: false,
        updates,
        schemaIds: null,
        formatVersion: 0,
      }),
    )
    await this.#admin.awaitPropagation(
      image => updates.every(({ name, level }) => featureLevelOf(image, name) === level),
      'the feature levels did not propagate to all nodes',
    )
  }
}

type Values = ReadonlyMap<string, string> | undefined

/**
 * The origin of `min.insync.replicas` is the only controller state that is reverted. It comes
 * last, because setting the value marks it as an administrator's.
 */
function revertingChanges(current: Values, initial: Values): ResourceChanges['changes'] {
  const changes = diffConfigs(current, initial)
  return [
    ...changes.filter(({ name }) => !name.startsWith(controllerStatePrefix)),
    ...changes.filter(({ name, value }) => name === minIsrOriginKey('') && value !== null),
  ]
}

function diffConfigs(current: Values, desired: Values): ResourceChanges['changes'] {
  const names = new Set([...(current?.keys() ?? []), ...(desired?.keys() ?? [])])
  return [...names]
    .filter(name => current?.get(name) !== desired?.get(name))
    .map(name => {
      const value = desired?.get(name) ?? null
      return { name, operation: value === null ? 'delete' : 'set', value }
    })
}
