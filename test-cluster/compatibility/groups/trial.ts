/**
 * A group of real clients reads a continuously written topic, while members join and leave and
 * nodes are killed.
 */
import { setTimeout as sleep } from 'node:timers/promises'
import { apis, errorCodes } from '@trimaran/protocol'
import assert from 'node:assert/strict'
import { type Running, until } from '../../support/run.ts'
import { TransactionProbe } from '../../support/transaction-probe.ts'
import { findViolations, type MemberEvent, ownedAfter, unread } from './history.ts'

export type Protocol = 'classic' | 'consumer' | 'share'
/** Starts a member. Its topic and its group have one name. */
export type Client = (servers: string, name: string, protocol: Protocol) => Running

export interface Nodes {
  readonly bootstrapServers: string
  kill(nodeId: number): unknown
  restart(nodeId: number): Promise<unknown>
}

/**
 * Frequent heartbeats propagate changes quickly. Sessions stay long, so that a dropped member is
 * noticed.
 */
export const quickHeartbeats = Object.fromEntries([
  ...['consumer', 'share'].flatMap(type => [
    [`group.${type}.heartbeat.interval.ms`, '500'],
    [`group.${type}.min.heartbeat.interval.ms`, '500'],
  ]),
  ['group.initial.rebalance.delay.ms', '0'],
])

const partitionCount = 6
const partitions = [...Array(partitionCount).keys()]
const waitTimeoutMs = 60_000
const writePauseMs = 100
const groupResource = 32

export class Member {
  readonly name: string
  readonly running: Running
  readonly #events: MemberEvent[] = []

  constructor(name: string, running: Running) {
    this.name = name
    this.running = running
  }

  get events(): MemberEvent[] {
    const lines = this.running.stdout.split('\n').slice(0, -1)
    for (const line of lines.filter(each => each.startsWith('{')).slice(this.#events.length))
      this.#events.push({ ...JSON.parse(line), member: this.name })
    return this.#events
  }

  hasReadSince(timeMs: number): boolean {
    return this.events.some(
      ({ name, timestamp }) => name === 'records_consumed' && timestamp > timeMs,
    )
  }
}

export class Trial {
  name = ''
  readonly probe: TransactionProbe
  readonly #nodes: Nodes
  readonly #all: Member[] = []
  readonly #living = new Set<Member>()
  #isShare = false
  #isWriting = true
  #writer: Promise<void> = Promise.resolve()

  private constructor(nodes: Nodes) {
    this.#nodes = nodes
    this.probe = new TransactionProbe(nodes.bootstrapServers)
  }

  static async begin(nodes: Nodes, protocol: Protocol): Promise<Trial> {
    const trial = new Trial(nodes)
    trial.name = await trial.probe.newTopic(protocol, partitionCount)
    trial.#isShare = protocol === 'share'
    if (trial.#isShare) await trial.configure('share.auto.offset.reset', 'earliest')
    trial.#writer = trial.#write()
    // `finish` reports its error.
    trial.#writer.catch(() => null)
    return trial
  }

  async configure(name: string, value: string): Promise<void> {
    const configs = [{ name, configOperation: 0, value }]
    const { responses } = await this.probe.client.request(apis.incrementalAlterConfigs, {
      resources: [{ resourceType: groupResource, resourceName: this.name, configs }],
      validateOnly: false,
    })
    assert.equal(responses[0]?.errorCode, errorCodes.NONE, responses[0]?.errorMessage ?? '')
  }

  async #write(): Promise<void> {
    while (this.#isWriting) {
      await this.probe.write(this.name, partitions.map(String))
      await sleep(writePauseMs)
    }
  }

  join(client: Client, protocol: Protocol): Member {
    const running = client(this.#nodes.bootstrapServers, this.name, protocol)
    const member = new Member(`${protocol} member ${this.#all.length + 1}`, running)
    this.#all.push(member)
    this.#living.add(member)
    return member
  }

  async leave(member: Member): Promise<void> {
    this.#living.delete(member)
    member.running.child.kill('SIGTERM')
    const { stderr } = await member.running.outcome()
    assert.equal(member.events.at(-1)?.name, 'shutdown_complete', stderr)
  }

  async kill(member: Member): Promise<void> {
    this.#living.delete(member)
    await member.running.kill()
  }

  /** Waits until each member has its share of the partitions, and reads. */
  async settle(): Promise<void> {
    const sinceMs = Date.now()
    const share = partitionCount / this.#living.size
    const hasShare = ({ events }: Member) => Math.abs(ownedAfter(events).size - share) < 1
    await this.#until(`${this.#living.size} members read their shares`, () =>
      [...this.#living].every(
        each => each.hasReadSince(sinceMs) && (this.#isShare || hasShare(each)),
      ),
    )
    const request = { groupIds: [this.name], includeAuthorizedOperations: false }
    // A group of another type has no such state.
    await this.#until('every member has the epoch of the group', async () => {
      const { groups } = await this.#request(apis.consumerGroupDescribe, request)
      return !['Assigning', 'Reconciling'].includes(groups[0]?.groupState)
    })
  }

  /**
   * Kills the group's coordinator, and starts it again when `meanwhile` is done and the group has
   * settled.
   */
  async withoutCoordinator(meanwhile: () => unknown): Promise<void> {
    await this.without(await this.probe.coordinatorId(this.name, 'group'), meanwhile)
  }

  async without(nodeId: number, meanwhile: () => unknown): Promise<void> {
    await this.#nodes.kill(nodeId)
    await meanwhile()
    await this.settle()
    await this.#nodes.restart(nodeId)
  }

  /** Returns the type under which the group is listed. */
  async type(): Promise<string | undefined> {
    const { groups } = await this.#request(apis.listGroups, { statesFilter: [], typesFilter: [] })
    return groups.find(({ groupId }) => groupId === this.name)?.groupType
  }

  /** Stops the writer, lets the group catch up and leave, and returns the violations found. */
  async finish(): Promise<string[]> {
    this.#isWriting = false
    await this.#writer
    const ends = await this.probe.ends(this.name)
    const isDone = async () => (await this.#progress()).join() === ends.join()
    await this.#until(`the group is done with all up to ${ends.join()}`, isDone)
    await Promise.all([...this.#living].map(member => this.leave(member)))
    const events = this.#all.flatMap(member => member.events)
    return [
      ...unread(events, ends).map(record => `nobody got ${record}`),
      ...findViolations(events),
    ]
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#isWriting = false
    await Promise.all(this.#all.map(({ running }) => running.kill()))
    await this.probe.close()
  }

  /** Returns the committed offsets, or the start offsets of a share group. */
  async #progress(): Promise<number[]> {
    const groupId = this.name
    const { groups } = this.#isShare
      ? await this.#request(apis.describeShareGroupOffsets, { groups: [{ groupId, topics: null }] })
      : await this.#request(apis.offsetFetch, {
          groups: [{ groupId, memberId: null, memberEpoch: -1, topics: null }],
          requireStable: false,
        })
    return (groups[0]?.topics[0]?.partitions ?? [])
      .toSorted((a, b) => a.partitionIndex - b.partitionIndex)
      .map(each => each.startOffset ?? each.committedOffset)
  }

  #request(api, request) {
    const { client } = this.probe
    return client.retry(async () => (await client.coordinator(this.name)).request(api, request))
  }

  async #until(what: string, holds: () => boolean | Promise<boolean>): Promise<void> {
    const attempt = () => {
      for (const { running } of this.#living) running.assertAlive()
      return holds()
    }
    await until(what, attempt, waitTimeoutMs, 100).catch((cause: Error) => {
      const members = [...this.#living].map(
        ({ name, events, running }) =>
          `${name} owns [${[...ownedAfter(events)].join()}], and said last ${JSON.stringify(events.at(-1))}\n${running.stderr.slice(-1000)}`,
      )
      throw new Error([cause.message, ...members].join('\n'), { cause })
    })
  }
}

/**
 * Two members read. A third joins as the coordinator dies, the next coordinator dies too, and the
 * first member leaves.
 */
export async function throughKills(
  nodes: Nodes,
  client: Client,
  protocol: Protocol,
): Promise<string[]> {
  await using trial = await Trial.begin(nodes, protocol)
  const first = trial.join(client, protocol)
  trial.join(client, protocol)
  await trial.settle()
  assert.equal(await trial.type(), protocol)
  await trial.withoutCoordinator(() => trial.join(client, protocol))
  await trial.settle()
  await trial.withoutCoordinator(() => null)
  await trial.leave(first)
  await trial.settle()
  return await trial.finish()
}

/**
 * Classic members are replaced by new ones, one at a time, and then the other way round. Each mixed
 * group loses its coordinator.
 */
export async function migrate(nodes: Nodes, classic: Client, modern: Client): Promise<string[]> {
  await using trial = await Trial.begin(nodes, 'classic')
  let members = [trial.join(classic, 'classic'), trial.join(classic, 'classic')]
  await trial.settle()
  assert.equal(await trial.type(), 'classic')
  for (const [client, protocol] of [
    [modern, 'consumer'],
    [classic, 'classic'],
  ] as const) {
    const successors = [trial.join(client, protocol)]
    await trial.settle()
    assert.equal(await trial.type(), 'consumer')
    await trial.withoutCoordinator(() => successors.push(trial.join(client, protocol)))
    // As in Kafka, a classic member loses its partitions if it is an epoch behind when the group
    // becomes classic again.
    for (const member of members) {
      await trial.leave(member)
      await trial.settle()
    }
    assert.equal(await trial.type(), protocol)
    members = successors
  }
  return await trial.finish()
}
