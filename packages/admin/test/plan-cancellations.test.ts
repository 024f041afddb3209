import { expect, test } from 'vitest'
import { planCancellations } from '../src/reassignments/reassignment-control.ts'

test.for([
  { from: [1, 2], to: [2, 3], leaderId: 1, restored: [1, 2] },
  { from: [1, 2], to: [1, 2, 3], leaderId: 2, restored: [1, 2] },
  { from: [1, 2, 3], to: [1, 2, 4], leaderId: 2, restored: [1, 2, 3] },
  { from: [1, 2], to: [3, 4], leaderId: 2, restored: [1, 2] },
])(
  'cancelling a move from $from to $to under leader $leaderId restores $restored',
  ({ from, to, leaderId, restored }) => {
    const adding = to.filter(id => !from.includes(id))
    const removing = from.filter(id => !to.includes(id))
    const move = { topic: 'orders', partition: 0, replicas: [...to, ...removing], adding, removing }
    const topic = { name: 'orders', partitions: [{ partitionIndex: 0, leaderId }] }
    expect(planCancellations([move], [topic])).toMatchObject([{ restored }])
  },
)
