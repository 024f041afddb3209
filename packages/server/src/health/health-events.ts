/**
 * Selects the events in a node's journal (its log of cluster events) that the health rules need to
 * diagnose problems.
 */
import { type ClusterEvent, mapInSteps, type Steps } from '@trimaran/common'
import { isShortStall } from '@trimaran/journal/stalls'

const irrelevantKinds =
  /^((acl|user|quota|token)\.|config\.overrid|group\.(rebalanc|moved|converted)|transaction\.aborted|share\.archived)/
const relevantConfigs = /retention|min\.insync\.replicas|cleanup\.policy/

export const isHealthEvent = (event: ClusterEvent): boolean =>
  !irrelevantKinds.test(event.kind) && !isShortStall(event)

/**
 * Removes principals, client addresses, messages that may quote a request, and unrelated configs
 * from an event. The events are served on `/status`, where no ACLs apply.
 */
function redactEvent(event: ClusterEvent): ClusterEvent {
  const facts: Record<string, unknown> = { ...event.facts, client: undefined }
  if (event.kind === 'node.started') facts['changedSettings'] = null
  if (event.kind === 'node.internalError' || event.kind === 'node.died') facts['error'] = null
  if (event.kind === 'config.changed')
    facts['changes'] = event.facts.changes?.filter(({ key }) => relevantConfigs.test(key)) ?? null
  return { ...event, by: null, facts } as ClusterEvent
}

export const selectHealthEvents = (events: readonly ClusterEvent[]): Steps<ClusterEvent[]> =>
  mapInSteps(events.filter(isHealthEvent), redactEvent)
