import { expect, test } from 'vitest'
import { setStage, type Stage } from './stage.ts'
import { hasChromium } from './support/browser-test.ts'

let stage: Promise<Stage> | undefined

export const clearStage = async (): Promise<void> => (await stage)?.[Symbol.asyncDispose]()

/** Defines a browser test on the shared cluster. It also fails if the viewer recorded a problem. */
export function walk(name: string, steps: (stage: Stage) => Promise<void>): void {
  test.runIf(hasChromium)(name, { timeout: 120_000 }, async () => {
    const set = await (stage ??= setStage())
    await steps(set).catch(async (error: Error) => {
      // A failed assertion shows its own diff, but a timeout needs the page text for diagnosis.
      if (error.name === 'TimeoutError') error.message += `\n${await set.viewer.account()}`
      throw error
    })
    expect(set.viewer.problems.splice(0)).toEqual([])
  })
}
