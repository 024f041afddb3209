/** Runs the tutorial's commands on one cluster, and compares their output with the page. */
import { readFileSync } from 'node:fs'
import { expect, onTestFinished, test, vi } from 'vitest'
import { Operator } from '../../faults/recipes/operator.ts'
import { allocatePorts } from '@trimaran/test-support/ports'

const page = readFileSync(
  new URL('../../../docs/start/how-kafka-works.md', import.meta.url),
  'utf8',
)
const steps = Array.from(page.matchAll(/^```console\n([^]*?)^```/gm))
  .flatMap(([, block]) => block.split(/^\$ /m).slice(1))
  .map(step => step.trimEnd().split('\n'))
  .map(([command, ...output]) => ({ command, output: output.join('\n') }))

const collapseSpaces = (text: string): string => text.trim().replaceAll(/\s+/g, ' ')

/** An ellipsis stands for any text, and so does an omitted output. */
function toPattern(output: string): RegExp {
  const parts = collapseSpaces(output || '…').split(/ ?… ?/)
  return new RegExp(`^${parts.map(part => RegExp.escape(part)).join('.*')}$`)
}

/** The page instructs the reader to repeat these until a failover or rebalance has finished. */
const isRepeatable = (command: string): boolean => / (describe|status|list)\b/.test(command)

test('every experiment prints what the tutorial shows', { timeout: 600_000 }, async () => {
  expect(steps).toHaveLength(page.match(/^\$ /gm).length)
  const operator = new Operator(await allocatePorts())
  for (const { command, output } of steps) {
    if (command.endsWith('&')) {
      // `run` would wait for a background process that inherits its output.
      const pid = await operator.run(`>/dev/null 2>&1 ${command}\necho $!`)
      onTestFinished(async () => void (await operator.run(`kill ${pid.trim()} || true`)))
      continue
    }
    const script = `exec 2>&1\n${command.endsWith('# fails') ? '! ' : ''}${command}`
    const check = async (): Promise<void> =>
      expect(collapseSpaces(await operator.run(script)), `$ ${command}`).toMatch(toPattern(output))
    await (isRepeatable(command) ? vi.waitFor(check, { timeout: 30_000, interval: 1000 }) : check())
  }
})
