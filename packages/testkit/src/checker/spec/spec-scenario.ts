/** The test body that a spec describes. */
import type { RunControls } from '../sweep/scenario-run.ts'
import { SpecRun } from '../input/spec-run.ts'
import { isDerived, writeRecords } from '../input/input-scenario.ts'
import { channelOf } from '../scenario.ts'
import type { ScenarioFixtures } from '../sweep/under-faults.ts'
import { Caller } from './caller.ts'
import { checkOutputs } from './check-outputs.ts'
import { rejectStaleEffects } from './effects.ts'
import { applicationContext, openContext, readinessOf } from './open-context.ts'
import { placeRecords } from './partitioning.ts'
import { runHelper, toCommand } from './scenario-context.ts'
import type { Spec } from './spec-types.ts'

/** On a busy machine, writing transactions or large records must not use the application's time. */
const inputWriteMs = 300_000

export async function runScenario(
  spec: Spec,
  { cluster, fault, run, send, dependencies }: ScenarioFixtures,
  controls: RunControls,
  command: readonly string[],
): Promise<void> {
  const { supervisor, setup, input: change } = controls
  const { write = writeRecords, spec: changed = spec, steps, afterCall } = change ?? {}
  const timeoutMs = (change && setup.timeoutMs) ?? cluster.waitMs
  const onProgress = (): void => cluster.endWaitsIn(timeoutMs)
  onProgress()
  const channel = channelOf(cluster)
  const context = await openContext(spec, cluster, { ...controls, mayPollSlowly: fault !== null })
  context.onStep('creating the topics')
  for (const topic of changed.topics) await cluster.createTopic(topic)
  if (spec.reset !== undefined) {
    context.onStep('running the reset command')
    await runHelper(spec.reset, context)
  }
  await controls.afterReset?.()
  for (const expectation of spec.expectations) await rejectStaleEffects(expectation, context)
  const { inputs } = (await change?.prepare?.(context)) ?? changed
  context.onStep('writing the input')
  if (change !== undefined) cluster.endWaitsIn(timeoutMs + inputWriteMs)
  for (const input of inputs)
    if ('topic' in input && input.topic !== steps?.topic)
      await write(cluster, input.topic, placeRecords(spec, input))
  if (change && setup.scenario?.trigger === 'accepted') await channel.call('onInputAccepted')
  context.signal.throwIfAborted()
  const start = async (): Promise<void> => {
    context.onStep('starting the application')
    if (change !== undefined) onProgress()
    await run({
      ...toCommand(command, await applicationContext(spec, context, dependencies)),
      ...spec.timeouts,
      ready: readinessOf(spec, context),
    })
  }
  const caller = new Caller(context, {
    mayGiveUp: fault !== null && isDerived(spec),
    beforeRetry: async hasResponded => {
      if (hasResponded) await channel.call('onGaveUp')
      await supervisor.untilReady()
    },
  })
  const specRun = new SpecRun({
    spec,
    cluster,
    context,
    caller,
    supervisor,
    timeoutMs,
    start,
    topic: steps?.topic ?? '',
  })
  await (steps?.run(specRun) ?? start())
  for (const input of changed.inputs)
    if ('target' in input)
      await caller.send(input, send, async record => afterCall?.(specRun, record))
  for (const record of change?.copied ?? []) caller.allowCopy(record)
  for (const record of change?.optional ?? []) caller.allowLoss(record)
  const sent = await change?.finish?.(specRun)
  context.onStep('checking the output')
  await checkOutputs(sent ?? changed, cluster, caller, context)
}
