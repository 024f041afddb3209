import { expect, test } from 'vitest'
import { installed } from '../support/run.ts'
import { setStage, type Stage } from './stage.ts'

const chromiumIsThere = installed('chromium', ['--version'], 'apt-get install chromium brings it')

let stage: Promise<Stage> | undefined

export const clearStage = async (): Promise<void> => (await stage)?.[Symbol.asyncDispose]()

/** A test on the shared stage. It also fails if the page has done what it must never do. */
export function walk(name: string, steps: (stage: Stage) => Promise<void>): void {
  test.runIf(chromiumIsThere)(name, { timeout: 120_000 }, async () => {
    const set = await (stage ??= setStage())
    await steps(set).catch(async (error: Error) => {
      // A failed assertion shows its own difference. A wait that has ended needs the page beside it.
      if (error.name === 'TimeoutError') error.message += `\n${await set.viewer.account()}`
      throw error
    })
    expect(set.viewer.problems.splice(0)).toEqual([])
  })
}
