/**
 * Runs the CLI from its sources, so that a stack frame names its package. Each SIGUSR2 starts or
 * stops a profile: first of the CPU time, and then of the allocations.
 */
import { renameSync, writeFileSync } from 'node:fs'
import { Session } from 'node:inspector/promises'
import { join } from 'node:path'

export async function runProbed(directory: string): Promise<void> {
  const session = new Session()
  const save = (name: string, value: unknown): void => {
    writeFileSync(join(directory, 'partial'), JSON.stringify(value))
    renameSync(join(directory, 'partial'), join(directory, name))
  }
  const steps = [
    async () => {
      session.connect()
      await session.post('Profiler.enable')
      return session.post('Profiler.start')
    },
    async () => (await session.post('Profiler.stop')).profile,
    () =>
      session.post('HeapProfiler.startSampling', {
        includeObjectsCollectedByMajorGC: true,
        includeObjectsCollectedByMinorGC: true,
      }),
    async () => (await session.post('HeapProfiler.stopSampling')).profile,
  ]
  let count = 0
  process.on('SIGUSR2', () => {
    const index = count++ % steps.length
    void steps[index]?.().then(result => save('result', result ?? {}))
    if (index === steps.length - 1) setImmediate(() => session.disconnect())
  })
  await import(new URL('../../../../packages/cli/src/main.ts', import.meta.url).href)
}
