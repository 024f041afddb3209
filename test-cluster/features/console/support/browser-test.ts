/** Defines and reads browser tests that need another cluster than the one in `stage.ts`. */
import { afterAll, expect, test } from 'vitest'
import { installed } from '../../../support/run.ts'
import type { Viewer } from '../viewer.ts'

export const hasChromium = installed(
  'chromium',
  ['--version'],
  'apt-get install chromium brings it',
)

/** Defines a test on a stage that is set on first use. It also fails on a recorded problem. */
export function walksOn<Stage extends { readonly viewer?: Viewer }>(
  setStage: (stack: AsyncDisposableStack) => Promise<Stage>,
) {
  const stack = new AsyncDisposableStack()
  let stage: Promise<Stage> | undefined
  afterAll(() => stack.disposeAsync())
  return (name: string, steps: (stage: Stage) => Promise<void>): void =>
    test.runIf(hasChromium)(name, { timeout: 120_000 }, async () => {
      const set = await (stage ??= setStage(stack))
      await steps(set).catch(async (error: Error) => {
        if (error.name === 'TimeoutError' && set.viewer)
          error.message += `\n${await set.viewer.account()}`
        throw error
      })
      expect(set.viewer?.problems.splice(0) ?? []).toEqual([])
    })
}

/** Returns the body rows of a table, each as an object whose keys are the column titles. */
const rowsOf = ({ page }: Viewer, label: string): Promise<Record<string, string>[]> =>
  page.getByRole('group', { name: label, exact: true }).evaluate(element => {
    const [titles, ...rows] = [...element.querySelectorAll('tr')].map(row =>
      [...row.cells].map(cell => cell.textContent.trim()),
    )
    return rows.map(cells => Object.fromEntries(cells.map((text, at) => [titles[at], text])))
  })

/** Polls a table, which the page refreshes every few seconds. */
export const expectRows = (viewer: Viewer, label: string) =>
  expect.poll(() => rowsOf(viewer, label))

export const fieldOf = ({ page }: Viewer, label: string) =>
  page.locator('dialog[open]').getByLabel(label, { exact: true })

/** Confirms a dialog that asks for a name. */
export async function confirmByName(viewer: Viewer, name: string): Promise<void> {
  await fieldOf(viewer, 'Type the name to confirm').fill(name)
  await viewer.confirm()
}
