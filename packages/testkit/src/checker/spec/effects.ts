/** Lists an application's effects, such as database rows, with a command of the spec. */
import { setTimeout as sleep } from 'node:timers/promises'
import { StaleEffectsError } from '../fault-report.ts'
import { Guarantee } from '../assertions/guarantees.ts'
import { CommandError } from '../process/command-error.ts'
import { describeCommand } from '../process/descriptions.ts'
import { parseExactJson, stringifyExactJson } from '../../cluster/records/exact-json.ts'
import { isStruct } from '../../cluster/records/fingerprint.ts'
import { backOff, HelperError, runHelper, type ScenarioContext } from './scenario-context.ts'
import type { EffectsCommand, Expectation } from './spec-types.ts'

const pauseMsMax = { changed: 500, unchanged: 1000 }

function tryParse(text: string): unknown {
  try {
    return parseExactJson(text)
  } catch (error) {
    if (error instanceof SyntaxError) return undefined
    throw error
  }
}

export function parseEffects(stdout: string, effects: EffectsCommand): unknown[] {
  // This also removes a byte-order mark.
  const text = stdout.trim()
  const whole = tryParse(text)
  // Go prints an empty slice as null.
  if (whole === null) return []
  const lines = text
    .split('\n')
    .map(line => line.trim())
    .filter(line => line !== '')
  if (effects.format === 'lines')
    return (Array.isArray(whole) ? whole : lines).map((each: unknown) => ({
      line: typeof each === 'string' ? each : stringifyExactJson(each),
    }))
  if (isStruct(whole)) return [whole]
  if (Array.isArray(whole)) return whole
  return lines.map(line => {
    const item = tryParse(line)
    if (isStruct(item)) return item
    throw new CommandError(
      'failed',
      `${describeCommand(effects)} printed ${JSON.stringify(line.slice(0, 200))}. It must print a JSON array, or one JSON object per line. For plain lines, use a match such as { line: value.id }.`,
    )
  })
}

/**
 * Pauses for as long as the last run took, so that polling leaves CPU time to the application. The
 * pause grows while the output stays the same, as during a startup or an outage.
 */
function throttle(run: () => Promise<string>, context: ScenarioContext): () => Promise<string> {
  let nextMs = 0
  let changed = { output: '', atMs: performance.now() }
  return async () => {
    await sleep(Math.max(0, Math.min(nextMs - performance.now(), context.cluster.waitMs)))
    const startMs = performance.now()
    try {
      const output = await run()
      if (output !== changed.output) changed = { output, atMs: performance.now() }
      return output
    } finally {
      const endMs = performance.now()
      const backoffMs = context.mayPollSlowly ? (endMs - changed.atMs) / 2 : 0
      nextMs =
        endMs +
        Math.max(
          Math.min(endMs - startMs, pauseMsMax.changed),
          Math.min(backoffMs, pauseMsMax.unchanged),
        )
    }
  }
}

/** Effects that outlive their scenario would hide every loss in the next one. */
export async function rejectStaleEffects(
  { output, items }: Expectation,
  context: ScenarioContext,
  { areGenerated = false }: { readonly areGenerated?: boolean } = {},
): Promise<void> {
  if (typeof output === 'string') return
  let listed: unknown[]
  try {
    listed = parseEffects(await runHelper(output.command, context), output)
  } catch (error) {
    // The table or file may not exist before the application starts.
    if (error instanceof CommandError && error.reason === 'failed') return
    throw error
  }
  if (listed.length === 0) return
  const guarantee = new Guarantee(
    'atLeastOnce',
    items.map(({ item }) => item),
    { allowOthers: true },
  )
  const { missingCount } = guarantee.compare(listed)
  // An earlier scenario may have sent any number of the generated records.
  if (areGenerated ? missingCount === items.length : missingCount > 0) return
  const stale = areGenerated
    ? 'effects of the records that backlog generates'
    : 'all expected effects'
  throw new StaleEffectsError(
    `${describeCommand(output)} lists ${stale} before the application starts, so no loss could be detected. Remove them with a reset command in the spec, or store them in $TEST_DIR.`,
  )
}

/** Runs an assertion on the effects that the command lists. */
export async function checkEffects(
  effects: EffectsCommand,
  context: ScenarioContext,
  check: (list: () => Promise<unknown[]>) => Promise<void>,
): Promise<void> {
  const poll = throttle(() => runHelper(effects.command, context), context)
  let hasListed = false
  let failure: CommandError | undefined
  const list = async (retry = 0): Promise<unknown[]> => {
    try {
      const items = parseEffects(await poll(), effects)
      context.onStep('checking the output')
      hasListed = true
      return items
    } catch (error) {
      if (!(error instanceof CommandError) || error.reason !== 'failed') throw error
      context.onStep(`retrying: ${error.message}`)
      failure = error
      // The table or file may not exist before the first effect.
      if (!hasListed) return []
      if (await backOff(context, retry)) return list(retry + 1)
      throw error
    }
  }
  try {
    await check(list)
  } catch (error) {
    if (hasListed || failure === undefined) throw error
    throw new HelperError(`No effects could be listed. ${failure.message}`, { cause: error })
  }
}
