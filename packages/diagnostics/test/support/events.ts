import { buildIncidents } from '../../src/incidents.ts'

export const second = 1000
export const hour = 3600 * second

/** Returns an event factory that assigns sequential ids. The reporter `m` is the metadata log. */
export function journal() {
  let count = 0
  return (emitter, time, kind, about, facts = {}, more = {}) => ({
    v: 1,
    id: emitter === 'm' ? `m${++count}.0` : `${emitter}.1.${++count}`,
    time,
    node: emitter === 'm' ? 1 : emitter,
    kind,
    about: typeof about === 'number' ? { nodes: [about] } : about,
    cause: null,
    certainty: 'known',
    by: null,
    facts,
    cost: {},
    ...more,
  })
}

export const of = (name, first = 0, last = first) => ({
  topics: [{ name, partitions: [[first, last]] }],
})

export function fencing(
  emit,
  node,
  time,
  { reason = 'linkBroken', about = of('orders'), rule = 'isr' } = {},
) {
  const lost = emit('m', time, 'node.lost', node, {
    reason: reason === 'linkBroken' ? reason : 'silent',
  })
  const at = time + (reason === 'linkBroken' ? 50 : 9 * second)
  const fenced = emit(
    'm',
    at,
    'broker.fenced',
    node,
    { reason, silentMs: at - time },
    { cause: lost.id },
  )
  const effect = (kind, facts) => emit('m', at, kind, about, facts, { cause: fenced.id })
  return [
    lost,
    fenced,
    effect('partition.leader', { from: [node], to: [1], reason: 'fenced', rule }),
    effect('isr.shrunk', { removed: [node], reason: 'fenced', inSync: 2 }),
  ]
}

export function viewOf({
  down = [],
  silent: unresponsive = down,
  hasLeader = true,
  nowMs = hour,
  viaNodeId = null,
  ...partition
} = {}) {
  const node = id => ({
    id,
    host: `kafka-${id}`,
    isResponsive: !unresponsive.includes(id),
    isFenced: down.includes(id),
    hasFullDisk: false,
    diskWaitMs: 0,
    warnings: [],
    rack: null,
    hasController: true,
    unchecked: null,
    replicaProblems: [],
  })
  const isr = [1, 2, 3].filter(id => !down.includes(id))
  const partitions = [
    {
      partition: 0,
      leader: 1,
      replicas: [1, 2, 3],
      isr,
      isReportedUnderMinIsr: false,
      ...partition,
    },
  ]
  const quorum = { voters: [1, 2, 3], hasLeader }
  return {
    nowMs,
    viaNodeId,
    nodes: [1, 2, 3].map(node),
    quorum,
    topics: [{ name: 'orders', minInSync: 2, partitions }],
  }
}

export const titles = events => buildIncidents(events).map(({ title }) => title)
