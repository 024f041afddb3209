import { dispatch } from '@trimaran/registry/api/dispatch'
import { type StorePorts, TransientError } from '@trimaran/registry/store/ports'
import { SchemaStore } from '@trimaran/registry/store/schema-store'
import type { Schema } from '../../checkers/tiering/ledger.ts'
import { violated } from '../../checkers/violation.ts'
import { SimClock } from '../ports.ts'
import type { TierCluster } from './cluster.ts'

/** The production schema registry, as it runs after a restart of its node. */
export class Registry {
  readonly #cluster: TierCluster
  readonly #store: SchemaStore

  constructor(cluster: TierCluster) {
    const { world, random, env, name } = cluster
    const ports: StorePorts = {
      clock: new SimClock(world, world.outside),
      random,
      logEvent: (level, phrase, fields = {}) => env.log(0, `${name}: ${level}`, phrase, fields),
      async request(broker, api, body) {
        const response = await cluster.request(broker, api, body as never)
        if (response === undefined) throw new TransientError('no response')
        return response as never
      },
    }
    this.#cluster = cluster
    this.#store = new SchemaStore('_schemas', ports, () => {})
  }

  /** Tries once to register a schema that no cluster has seen. */
  async register() {
    const { env, ledger } = this.#cluster
    const serial = env.nextId()
    const text = JSON.stringify({ type: 'string', serial })
    const result = await this.#call('POST', `/subjects/s${serial}/versions`, { schema: text })
    if (result.errorCode !== 0) return { ...result, schema: undefined }
    const schema: Schema = { id: (result.json as Schema).id, text }
    if (ledger.inheritedSchemaIds.has(schema.id))
      violated('S15', `${this.#cluster.name} assigns ID ${schema.id} again after its restore`)
    ledger.schemas.add(schema)
    env.count('schemasRegistered')
    return { ...result, schema }
  }

  async list(): Promise<Schema[]> {
    const { json } = await this.#cluster.retry('S15: a schema listing', () =>
      this.#call('GET', '/schemas'),
    )
    return (json as { id: number; schema: string }[]).map(each => ({ ...each, text: each.schema }))
  }

  async #call(method: string, url: string, json = {}) {
    const { status, body } = await dispatch(this.#store, {
      method,
      url,
      body: JSON.stringify(json),
    })
    const errorCode = status === 200 ? 0 : status
    return { errorCode, errorMessage: body, json: JSON.parse(body) as unknown }
  }
}
