import { runToCompletion } from '@trimaran/common'
import { SimClock } from '@trimaran/common/testing/sim-clock'
import { emptyImage } from '@trimaran/metadata'
import { expect, test } from 'vitest'
import { LogDirRequests } from '../src/disks/log-dir-requests.ts'

test('a move that completes between two steps is described in one state', async () => {
  const dirs = ['source', 'target'].map((path, index) => ({
    path,
    index,
    failure: null,
    logs: { volume: () => Promise.resolve(null) },
    isHung: () => false,
  }))
  const log = { topicId: 'id', topicName: 'orders', partition: 0, sizeBytes: 0 }
  let isMoved = false
  const moves = {
    progress: () => (isMoved ? [] : [{ log, target: dirs[1], copiedBytes: 0 }]),
    committedDirOf: () => dirs[isMoved ? 1 : 0],
  }
  const table = Object.assign([log], { image: emptyImage })
  const context = { brokerId: 1, clock: new SimClock(), jbod: { dirs, moves }, table }
  const steps = await new LogDirRequests(context, { dirs }, () => []).describeInSteps()
  expect(steps.next().done).toBe(false)
  isMoved = true
  const described = runToCompletion(steps).map(dir => dir.replicas.map(each => each.isFuture))
  expect(described).toEqual([[false], [true]])
})
