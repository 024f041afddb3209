/** Hides topics from the application's metadata, as if they were created just after its start. */
import { zeroUuid } from '@trimaran/common'
import { type apis, errorCodes, type ResponseOf } from '@trimaran/protocol'
import type { InjectedFault } from '../injection/injected-fault.ts'
import type { Fault } from '../plan/fault.ts'
import { atDeliveries, atWrites } from '../plan/points.ts'
import { works } from '../plan/preconditions.ts'
import { baselineOf, heartbeatMsMax } from './rounds.ts'

const hiddenMs = 5000
/** Added to the baseline's duration, for the first metadata request that includes a topic. */
const lookupMsMax = 10_000
const discoveryMs = 3000
const disconnectMs = 100
const unknown = {
  errorCode: errorCodes.UNKNOWN_TOPIC_OR_PARTITION,
  topicId: zeroUuid,
  partitions: [],
}

async function hideTopics(fault: InjectedFault, kind: 'inputs' | 'outputs'): Promise<void> {
  const baseline = baselineOf(fault)
  const names = baseline[kind]
    .map(({ name }) => name)
    .filter(name => fault.placement.hasTopic(name))
  let isCreated = false
  fault.onRequest = async ({ exchange, execute }) => {
    const { api, version } = exchange.entry
    // An application that creates its topics can rely on them.
    isCreated ||= api === 'createTopics'
    const response = await execute()
    if (api !== 'metadata' || response === null || isCreated) return response
    const requested = exchange.body['topics'] as unknown[] | null
    const listsAll = requested === null || (version === 0 && requested.length === 0)
    const body = exchange.decode(response) as ResponseOf<typeof apis.metadata>
    const topics = body.topics.flatMap(topic => {
      if (!names.includes(topic.name ?? '')) return [topic]
      fault.confirm()
      return listsAll ? [] : [{ ...topic, ...unknown }]
    })
    return exchange.encode({ ...body, topics })
  }
  await fault.until(() => isCreated || fault.missReason === null, lookupMsMax + baseline.durationMs)
  await fault.until(() => isCreated, hiddenMs)
  if (isCreated) fault.missReason &&= 'the application creates its topics'
  fault.onRequest = null
  fault.allowBackoff()
  fault.note(`the metadata now includes ${names.join(', ')}`)
}

/** A correct consumer may refresh its metadata only every five minutes, unless it reconnects. */
async function hideInputs(fault: InjectedFault): Promise<void> {
  const { host } = fault
  await hideTopics(fault, 'inputs')
  await fault.until(() => host.traffic.hasDelivered, discoveryMs)
  if (host.traffic.hasDelivered || fault.isDisarmed) return
  // A rejoin would hide that a member never updates its empty assignment, so its heartbeats go on.
  if (host.traffic.generationCount > 0) return host.closeIdleConnections(2 * heartbeatMsMax)
  fault.note('the connections close, so that the clients refresh their metadata')
  host.setOutage(true)
  await fault.sleep(disconnectMs)
  host.setOutage(false)
}

/** The default `metadata.max.age.ms` bounds the time in which a client finds a new topic. */
const startup = { trigger: 'request', extraMs: 300_000 } as const
const unconfirmed = 'the application requested no metadata for the topics'

export const unknownTopic: Fault = {
  name: 'unknown-topic',
  description: 'The topics are unknown for the first seconds after the application starts.',
  finds: 'A missing topic is never looked up again',
  optIn: '--all-faults',
  only: 'command',
  mayFindNoTarget: true,
  requires: [works],
  variants: [
    {
      unconfirmed,
      plan: facts => (atDeliveries(facts)[0] ? [{ ...startup, label: 'input topics' }] : []),
      start: hideInputs,
    },
    {
      unconfirmed,
      plan: facts => (atWrites(facts)[0] ? [{ ...startup, label: 'output topics' }] : []),
      start: fault => hideTopics(fault, 'outputs'),
    },
  ],
}
