import { dispatch } from '@trimaran/registry/api/dispatch'
import { type StorePorts, TransientError } from '@trimaran/registry/store/ports'
import { SchemaStore } from '@trimaran/registry/store/schema-store'
import { versionRange } from '@trimaran/protocol'
import { type Registered, SchemaIdChecker } from '../../checkers/schema-ids.ts'
import { violated } from '../../checkers/violation.ts'
import { SimClock } from '../ports.ts'
import { type KafkaClient, responseOrNull } from './kafka-client.ts'

/** The log checkers expect numbered records in topics without this prefix. */
const topic = '__schemas'

function openStore(client: KafkaClient): SchemaStore {
  const { random, shared } = client
  const ports: StorePorts = {
    clock: new SimClock(shared.world, shared.world.outside),
    random,
    logEvent(level, phrase, fields) {
      if (level !== 'info') violated('E2', `${client.name}: ${phrase} ${JSON.stringify(fields)}`)
    },
    async request(broker, api, body) {
      // The process stalls, for example between a decision and its append.
      if (random.chance(1, 200)) await client.sleep(random.between(100, 2_000))
      const version = versionRange(api.versions as never).max
      const nodeId = broker === 'any' ? client.anyNode() : broker
      const response = await responseOrNull(
        client.call(nodeId, api, body, { version, timeoutMs: 700 }),
      )
      if (response === null) throw new TransientError('no response')
      return response
    },
  }
  return new SchemaStore(topic, ports, () => {})
}

/** Runs the production registry, one instance per client, with concurrent writes and restarts. */
export class SchemaRegistries {
  readonly #clients: readonly KafkaClient[]
  readonly #checker = new SchemaIdChecker()
  #schemaCount = 0

  constructor(clients: readonly KafkaClient[]) {
    this.#clients = clients
  }

  async run(): Promise<void> {
    const stores = await Promise.all(this.#clients.map(client => this.#write(client)))
    // After one successful write, no batch whose request timed out can still be appended.
    for (const store of stores) while (!(await this.#register(store, 'final', true)));
    const listings: Registered[][] = []
    for (const store of [...stores, ...this.#clients.slice(0, 1).map(openStore)]) {
      let listing = null
      while (listing === null)
        listing = await this.#call<Registered[]>(store, 'GET', '/schemas?deleted=true&limit=100000')
      listings.push(listing)
    }
    this.#checker.checkListings(listings)
  }

  async #write(client: KafkaClient): Promise<SchemaStore> {
    const { random, shared } = client
    let store = openStore(client)
    while (!shared.isDraining) {
      const { newestRetainedId: id } = this.#checker
      if (id !== null) await this.#call(store, 'GET', `/schemas/ids/${id}`)
      const isRetained = random.chance(1, 2)
      const subject = `${isRetained ? 'retained' : 'temporary'}-${random.between(1, 3)}`
      if (await this.#register(store, subject, isRetained)) {
        shared.marks.hit('schema registered')
        client.completed('registration')
      }
      if (!isRetained) {
        const path = `/subjects/${subject}${random.pick(['', '/versions/latest'])}`
        await this.#call(store, 'DELETE', path)
        await this.#call(store, 'DELETE', `${path}?permanent=true`)
      }
      // All writers pause together, so that compaction can remove the highest ID. Then they race.
      const phaseMs = shared.world.nowMs % 1_500
      await client.sleep(phaseMs > 700 ? 1_500 - phaseMs : random.pick([0, 20, 100]))
      if (random.chance(1, phaseMs > 700 ? 2 : 20)) store = openStore(client)
    }
    return store
  }

  async #register(store: SchemaStore, subject: string, isRetained: boolean): Promise<boolean> {
    const schema = JSON.stringify({ type: 'string', serial: ++this.#schemaCount })
    const result = await this.#call<Registered>(store, 'POST', `/subjects/${subject}/versions`, {
      schema,
    })
    if (result !== null) this.#checker.acknowledged({ ...result, subject, schema }, isRetained)
    return result !== null
  }

  /** Returns null after a timeout, or if a deletion lost a race with another client. */
  async #call<T>(store: SchemaStore, method: string, url: string, json = {}): Promise<T | null> {
    const { status, body } = await dispatch(store, { method, url, body: JSON.stringify(json) })
    if (status === 200) return JSON.parse(body) as T
    const isExpected =
      /is unavailable|not confirmed/.test(body) || (status === 404 && method === 'DELETE')
    return isExpected
      ? null
      : violated(status === 404 ? 'E4' : 'E3', `${method} ${url} failed: ${body}`)
  }
}
