import type { Exchange } from '../../cluster/requests/exchange.ts'
import type { ScenarioHost } from './scenario-host.ts'
import { baselineIndexOf, type Trigger } from '../scenario.ts'
import { isCommit, offsetApis } from './traffic.ts'

/** The first stage of the input in which a fault may fire. */
const firstStages = {
  early: 0,
  'mid-stream': 1,
  'last input': 1,
  'commit timer': 2,
  rounds: 0,
  restarts: 0,
}
/** A consumer that stores its own offsets starts with a fetch. */
const positionApis = new Set(['offsetFetch', 'listOffsets', 'fetch'])

/** Decides whether a request is the point that a scenario has chosen for its fault. */
export class Placement {
  readonly #host: ScenarioHost
  readonly #triggers: readonly Trigger[]
  readonly #writtenInputs = new Set<string>()

  constructor(host: ScenarioHost, triggers: readonly Trigger[]) {
    this.#host = host
    this.#triggers = triggers
  }

  /** The application's groups with members that the fault aims at. */
  get groups(): string[] {
    const { traffic, setup } = this.#host
    return [...traffic.groups.values()]
      .filter(({ id, protocol }) => protocol !== null && (setup.scope.group ?? id) === id)
      .map(({ id }) => id)
      .filter(id => this.#isTargetGroup(id))
  }

  get awaitsCommit(): boolean {
    return this.#host.traffic.mayCommit && this.#triggers.some(each => /commit|offsets/.test(each))
  }

  has(trigger: Trigger): boolean {
    return this.#triggers.includes(trigger)
  }

  hasTopic(topic: string): boolean {
    return this.#host.setup.scope.topics?.includes(topic) ?? true
  }

  isInScope({ entry: { api, groups, topics } }: Exchange): boolean {
    const { group } = this.#host.setup.scope
    if (group !== undefined && groups.length > 0 && !groups.includes(group)) return false
    // A fetch in a session can return topics that it does not name.
    return api === 'fetch' || topics.length === 0 || topics.some(each => this.hasTopic(each.topic))
  }

  /** Returns the topic of a produce request that the fault aims at, or undefined for all. */
  targetTopicIn({ entry: { topics } }: Exchange): string | undefined {
    const { setup, traffic } = this.#host
    if (setup.scenario?.target === undefined) return undefined
    return topics.find(({ topic }) => this.#isTarget('outputs', topic, traffic.outputs.keys()))
      ?.topic
  }

  matchesRequest(exchange: Exchange): boolean {
    const { traffic, setup } = this.#host
    const { api, groups } = exchange.entry
    if (this.has('request')) return true
    if (this.has('position')) return positionApis.has(api)
    if (api === 'produce') return this.has('produce') && this.#matchesWrite(exchange)
    if (this.has('transaction commit')) return api === 'endTxn' && isCommit(exchange)
    // Some consumers commit their initial position, where a fault would have no effect.
    if (!traffic.hasDelivered) return false
    if (api === 'heartbeat')
      return this.has('heartbeat') && groups.some(id => this.#isTargetGroup(id))
    const isTrigger =
      (this.has('offsets') && offsetApis.has(api) && this.groups.length > 0) ||
      (this.has('commit') && isCommit(exchange)) ||
      (this.has('full commit') && isCommit(exchange) && traffic.isCommitted(exchange))
    if (!isTrigger || !this.#isDue) return false
    const [offset] = traffic.offsetsIn(exchange)
    // A transaction without offsets belongs to no group.
    if (offset === undefined) return api === 'endTxn'
    return (
      setup.baseline === undefined ||
      (this.#isTargetGroup(offset.group) && traffic.advances(exchange))
    )
  }

  matchesDelivery(topics: readonly string[]): boolean {
    const { traffic, setup } = this.#host
    const isConsumedBy = (id: string, topic: string): boolean =>
      setup.scenario?.target === undefined || traffic.groups.get(id)?.topics.has(topic) === true
    return (
      this.#isDue &&
      topics.some(
        topic =>
          (this.has('delivery') && this.#isTarget('inputs', topic, traffic.inputNames)) ||
          (this.has('group delivery') && this.groups.some(id => isConsumedBy(id, topic))),
      )
    )
  }

  matchesInput(topic: string): boolean {
    return this.has('input') && this.#isTarget('inputs', topic, this.#writtenInputs.add(topic))
  }

  get #isDue(): boolean {
    const { setup, input } = this.#host
    return input.deliveredStage >= firstStages[setup.scenario?.phase ?? 'early']
  }

  #matchesWrite(exchange: Exchange): boolean {
    const { setup, traffic } = this.#host
    const { target, phase, partitions, lastWrite } = setup.scenario ?? {}
    if (target === undefined) return true
    const topic = this.targetTopicIn(exchange)
    if (topic === undefined) return false
    // Records are counted, because the batching differs from run to run.
    const total = setup.baseline?.outputs[target.index]?.records ?? 0
    const written = traffic.outputs.get(topic)?.records ?? 0
    // The keys may be random in each run.
    if (lastWrite) return traffic.outputs.get(topic)?.keys.hasReached(lastWrite) ?? written >= total
    if (partitions === undefined) return phase === 'early' || written > Math.round(total / 3)
    const isPreferred = exchange.entry.topics.some(
      each => each.topic === topic && each.partitions.some(index => partitions.includes(index)),
    )
    // Records without keys may never reach the partitions of the run without faults.
    return isPreferred || written > total / 2
  }

  #isTargetGroup(id: string): boolean {
    return this.#isTarget('groups', id, this.#host.traffic.groups.keys())
  }

  #isTarget(kind: 'outputs' | 'inputs' | 'groups', name: string, used: Iterable<string>): boolean {
    const { scenario, baseline } = this.#host.setup
    if (scenario?.target?.kind !== kind || baseline === undefined) return true
    return baselineIndexOf(name, baseline[kind], [...used]) === scenario.target.index
  }
}
