import { SimClock } from '@trimaran/common/testing/sim-clock'
import { expect, test, vi } from 'vitest'
import { ApplyJob } from '../src/apply-job.ts'

function* failingSteps(failingStep: number) {
  for (let step = 0; step < failingStep; step++) yield
  throw new Error('apply failed')
}

// A node's clock passes the exception of a timer to its fail-stop handler.
test.for([
  { place: 'the first slice', failingStep: 0 },
  { place: 'finish', failingStep: 2 },
])('an error in $place is fatal even if the caller catches it', async ({ failingStep }) => {
  const clock = new SimClock()
  clock.stepsPerSlice = 1
  const onComplete = vi.fn<() => void>()
  const job = new ApplyJob(clock, onComplete)
  expect(() => {
    job.start(failingSteps(failingStep), [])
    job.finish()
  }).toThrow('apply failed')
  await expect(clock.run(1)).rejects.toThrow('apply failed')
  // Later entries must not follow one that was partly applied.
  expect(job.isIdle).toBe(false)
  expect(onComplete).not.toHaveBeenCalled()
})
