import type { Image } from '@trimaran/metadata'
import { type Admin, mustSucceed } from './admin.ts'

const brokerPrefix = 'broker:'

/** Undoes changes of the brokers' configurations that were made while they ran. */
export class Settings {
  readonly #admin: Admin
  #atStart: Image['configs'] | undefined

  constructor(admin: Admin) {
    this.#admin = admin
  }

  remember(): void {
    this.#atStart = this.#admin.members.image?.configs
  }

  async restore(): Promise<void> {
    const now = this.#admin.members.image?.configs
    if (now === undefined || now === this.#atStart) return
    const resources = [...now.keys()]
      .filter(key => key.startsWith(brokerPrefix))
      .map(key => ({
        resourceType: 'broker' as const,
        resourceName: key.slice(brokerPrefix.length),
        changes: changes(now.get(key), this.#atStart?.get(key)),
      }))
      .filter(resource => resource.changes.length > 0)
    if (resources.length === 0) return
    const response = await this.#admin.ask('alterConfigs', { validateOnly: false, resources })
    for (const outcome of response.resources) mustSucceed('settings of the brokers', outcome)
  }
}

type Values = ReadonlyMap<string, string> | undefined

function changes(
  now: Values,
  before: Values,
): {
  readonly name: string
  readonly operation: 'set' | 'delete'
  readonly value: string | null
}[] {
  const names = new Set([...(now?.keys() ?? []), ...(before?.keys() ?? [])])
  return [...names]
    .filter(name => now?.get(name) !== before?.get(name))
    .map(name => {
      const value = before?.get(name) ?? null
      return { name, operation: value === null ? 'delete' : 'set', value }
    })
}
