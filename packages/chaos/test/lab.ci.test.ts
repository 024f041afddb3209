import { expect, onTestFinished, test, vi } from 'vitest'
import { LabCluster } from '../src/lab/lab-cluster.ts'
import { Lab } from '../src/lab/lab.ts'
import { LessonRun } from '../src/lab/lesson-run.ts'

function createLab(nodeIds: number[]): Lab {
  // The workload is never started, so nothing connects to this address.
  const processes = { nodeIds, directory: import.meta.dirname }
  const cluster = { bootstrapServers: 'localhost:1', processes, network: null }
  const loadSettings = { recordsPerSecond: 0, acks: 'all' } as const
  const lab = new Lab(cluster, { loadSettings, faultEvents: {} })
  onTestFinished(() => lab.close())
  return lab
}

test('a failure to restore the settings is shown only until a retry succeeds', async () => {
  onTestFinished(() => void vi.restoreAllMocks())
  vi.spyOn(LabCluster.prototype, 'open').mockResolvedValue()
  vi.spyOn(LabCluster.prototype, 'sample').mockResolvedValue([])
  const restore = vi.spyOn(LabCluster.prototype, 'restoreSettings')
  restore.mockRejectedValue(new Error('The request timed out.'))
  const lab = createLab([])
  await lab.open()
  await expect.poll(() => lab.state.failure).toMatch(/tries again: The request timed out\.$/)
  restore.mockResolvedValue(true)
  await expect.poll(() => lab.state.failure).toBeNull()
})

test.for([
  ['cut', 'Isolating node 1'],
  ['slow-disk', 'Slowing the disk of node 1'],
])('the progress of %s is described in the words of its button', ([action, text]) => {
  onTestFinished(() => void vi.restoreAllMocks())
  vi.spyOn(LabCluster.prototype, 'applyAction').mockResolvedValue()
  const lab = createLab([1])
  lab.runAction(action, 1)
  expect(lab.state.busyWith).toBe(text)
})

test.for([
  [0, 0, 'none of 9 acknowledged records was lost'],
  [1, 1, '1 of 9 acknowledged records was lost, and 1 was duplicated'],
  [2, 2, '2 of 9 acknowledged records were lost, and 2 were duplicated'],
])('a summary words %i lost and %i duplicated records', async ([lost, duplicated, text]) => {
  const orders = { counts: { acknowledged: 0, lost: 0, duplicated: 0 } }
  const cluster = {
    orders,
    prepareLesson: async () => ({}),
    recover: async () => {},
    untilAudited: async () => (orders.counts = { acknowledged: 9, lost, duplicated }),
  }
  const lesson = { async *run() {}, losesRecords: lost > 0, conclusion: 'The end.' }
  const run = await LessonRun.begin(lesson, cluster, { all: [] })
  expect(run.state.text).toBe(`In this lesson ${text}. The end.`)
})
