import { must, type Prng } from '@trimaran/common'
import { partitionOf } from '@trimaran/metadata'
import type { CommittedLog } from '../../checkers/committed-log.ts'
import { violated } from '../../checkers/violation.ts'
import type { Witness } from '../clients/witness.ts'
import { clusterProblem } from '../liveness.ts'
import type { Stage } from '../operators/stage.ts'
import { shuffled } from '../shuffled.ts'
import type { SimObjectStore } from './object-store.ts'
import { tieredWitnessConfigs } from './profile.ts'

const stepMaxMs = 60_000
/** A clean stop gives up on its remaining work after a timeout, which would hide a wait. */
const stopMaxMs = 20_000

export const waitFor = (stage: Stage, phase: string, problem: () => string | null): void =>
  stage.runUntil(phase, stepMaxMs, () => problem() === null, problem, 64)

/**
 * S8: while no store request completes or times out, a tiered partition accepts and serves records,
 * fails over, and takes its restarted leader back into the ISR.
 */
export function checkOutage(
  stage: Stage,
  store: SimObjectStore,
  witness: Witness,
  random: Prng,
): void {
  const { oracle, nodes } = stage
  const log = createTieredLog(stage, witness, random)
  const current = () => must(partitionOf(oracle.metadata.latest, log.topicId, 0), 'it exists')
  const writeAndRead = (): void => {
    // Reads of the tier stall, and must not occupy anything that local reads need.
    stage.finish('S8: a remote fetch', stepMaxMs, witness.fetch(0))
    const [offset, value] = stage.finish('S8: produce', stepMaxMs, witness.write(2))
    const read = stage.finish('S8: a local fetch', stepMaxMs, witness.read(offset, offset + 1))
    if (read.get(offset) !== value) violated('S8', `${log.name}@${offset} is local but not served`)
  }
  stage.trace('suspend the object store')
  store.suspend()
  writeAndRead()
  const leader = nodes[current().leader - 1] ?? random.pick(nodes)
  if (random.chance(1, 2)) leader.crash('process')
  else leader.stop(() => {})
  stage.runUntil('S8: shutdown', stopMaxMs, () => !leader.isUp)
  leader.start()
  writeAndRead()
  stage.runUntil('S8: a full ISR', stepMaxMs, () => leader.isSound && current().isr.length === 3)
  stage.trace('resume the object store')
  store.resume()
  waitFor(stage, 'recovery', () => clusterProblem(nodes, oracle.metadata.latest))
  stage.mark('tier: failover during an outage')
}

/** Returns a partition whose first records are only in the tier. */
function createTieredLog(stage: Stage, witness: Witness, random: Prng): CommittedLog {
  const { oracle, nodes } = stage
  const brokers = nodes.filter(({ spec }) => spec.roles.broker).map(({ id }) => id)
  const replicas = shuffled(brokers, random).slice(0, 3)
  stage.finish('a new topic', stepMaxMs, witness.create(replicas, 2, tieredWitnessConfigs(false)))
  stage.finish('writing', stepMaxMs, witness.write(6))
  const topicId = oracle.metadata.latest.topicsByName.get(witness.topic)?.id ?? ''
  const log = must(oracle.logs.log(topicId, 0), 'the witness has written')
  waitFor(stage, 'S9: local retention', () => {
    const id = replicas.find(each => {
      const { start = 0, end = 0 } = log.mirrors.get(each) ?? {}
      return start <= 0 || end < log.end
    })
    return id === undefined ? null : `node ${id} has deleted no segment of ${log.name}, or lags`
  })
  return log
}
