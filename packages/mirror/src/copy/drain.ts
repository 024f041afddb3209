/** The final copy of a promotion. It is safe beside a running copier. */
import { CliError } from '@trimaran/common/tool'
import type { MirrorContext } from '../context.ts'
import { MirrorConflictError } from '../target-state.ts'
import { Copier } from './copier.ts'
import type { Route } from './routes.ts'

/** The source's end offsets, by topic and partition. */
type Ends = ReadonlyMap<string, readonly number[]>

/** Applications are stopped during a drain, so it outlasts a failover but not an outage. */
const stallTimeoutMs = 60_000

/**
 * Copies records and log starts up to `ends`, and returns early with any partitions that stop.
 * `pads` also pads the logs that end in markers, aborted or deleted records.
 */
export async function drain(context: MirrorContext, ends: Ends, { pads = false } = {}) {
  const endOf = ({ topic, partition }: Route): number => ends.get(topic)?.[partition] ?? -1
  const padOffsetOf = pads ? endOf : () => -1
  const copier = new Copier(context, { topics: [...ends.keys()], padOffsetOf })
  const partitionCount = [...ends.values()].flat().length
  const result = await copier.run(() => {
    const { mirrors, stopped } = copier
    if (mirrors !== null && mirrors.filter(each => each.state === 'mirroring').length < ends.size)
      throw new MirrorConflictError(
        'Another command has promoted or deleted a topic during the copy.',
      )
    if (stopped.length > 0) return stopped
    const selected = copier.partitions.filter(each => endOf(each.route) >= 0)
    const isDone = copier.hasReached(each => endOf(each.route), stallTimeoutMs)
    return isDone && selected.length === partitionCount ? [] : null
  })
  if (result === null) throw new CliError('Interrupted. Run the command again to continue.')
  return result
}
