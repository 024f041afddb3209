/** The test body that a spec describes. */
import type { TestCluster } from '../../cluster/test-cluster.ts'
import { StaleEffectsError } from '../fault-report.ts'
import { CallRun } from '../input/call-run.ts'
import type { InputFaults } from '../input/input-faults.ts'
import { InputRun } from '../input/input-run.ts'
import { isDerived, writeRecords } from '../input/input-scenario.ts'
import { channelOf } from '../scenario.ts'
import { supervisorOf } from '../sweep/supervisor.ts'
import type { ScenarioFixtures } from '../sweep/under-faults.ts'
import { Caller } from './caller.ts'
import { checkOutputs } from './check-outputs.ts'
import { rejectStaleEffects } from './effects.ts'
import {
  applicationContext,
  type ContextOptions,
  openContext,
  readinessOf,
} from './open-context.ts'
import { placeRecords } from './partitioning.ts'
import { runHelper, toCommand } from './scenario-context.ts'
import type { Spec } from './spec-types.ts'

/** On a busy machine, writing transactions or large records must not use the application's time. */
const inputWriteMs = 300_000

export interface ScenarioOptions extends ContextOptions {
  readonly command: readonly string[]
  readonly inputFaults: InputFaults
  /** The scenario's label. */
  readonly scenario: string
}

/**
 * Call it after a scenario. True if its effects are visible with another `TEST_DIR` and `PORT`, and
 * null if no command can list them there.
 */
export async function sharesEffects(
  spec: Spec,
  cluster: TestCluster,
  options: ScenarioOptions,
): Promise<boolean | null> {
  const context = await openContext(spec, cluster, options)
  try {
    const listed: boolean[] = []
    for (const each of spec.expectations) listed.push(await rejectStaleEffects(each, context))
    return listed.includes(true) ? false : null
  } catch (error) {
    if (error instanceof StaleEffectsError) return true
    throw error
  }
}

export async function runScenario(
  spec: Spec,
  { cluster, fault, run, send, dependencies }: ScenarioFixtures,
  options: ScenarioOptions,
): Promise<void> {
  const { inputFaults } = options
  const {
    scenario,
    write = writeRecords,
    copied = [],
    optional = [],
    spec: changed = spec,
    steps,
    afterCall,
  } = inputFaults.find(fault, options.scenario) ?? {}
  const backlog = fault === 'backlog' ? inputFaults.backlog : null
  const timeoutMs = cluster.waitMs - (scenario?.extraMs ?? 0)
  const onProgress = (): void => cluster.endWaitsIn(timeoutMs)
  onProgress()
  const channel = channelOf(cluster)
  const context = await openContext(spec, cluster, options)
  context.onStep('creating the topics')
  for (const topic of changed.topics) await cluster.createTopic(topic)
  if (spec.reset !== undefined) {
    context.onStep('running the reset command')
    await runHelper(spec.reset, context)
  }
  for (const expectation of spec.expectations) await rejectStaleEffects(expectation, context)
  await backlog?.rejectStaleEffects(context)
  const { inputs } = (scenario && backlog?.initialSpec(scenario)) ?? changed
  context.onStep('writing the input')
  if (scenario !== undefined) cluster.endWaitsIn(timeoutMs + inputWriteMs)
  for (const input of inputs)
    if ('topic' in input && input.topic !== steps?.topic)
      await write(cluster, input.topic, placeRecords(spec, input))
  if (scenario?.trigger === 'accepted') await channel.call('onInputAccepted')
  context.signal.throwIfAborted()
  const start = async (): Promise<void> => {
    context.onStep('starting the application')
    if (scenario !== undefined) onProgress()
    await run({
      ...toCommand(options.command, await applicationContext(spec, context, dependencies)),
      ...spec.timeouts,
      ready: readinessOf(spec, context),
    })
  }
  const supervisor = supervisorOf(run)
  await (steps?.run(
    new InputRun(steps.topic, { spec, cluster, context, supervisor, timeoutMs, start }),
  ) ?? start())
  const caller = new Caller(context, { mayGiveUp: fault !== null && isDerived(spec) })
  const calls = new CallRun(caller, { spec, cluster, context, timeoutMs })
  for (const input of changed.inputs)
    if ('target' in input)
      await caller.send(input, send, async record => afterCall?.(calls, record))
  for (const record of copied) caller.allowCopy(record)
  for (const record of optional) caller.allowLoss(record)
  const parts = { cluster, context, caller, onProgress, untilReady: () => supervisor.untilReady() }
  const sent = scenario && (await backlog?.run(scenario, parts))
  context.onStep('checking the output')
  await checkOutputs(sent ?? changed, cluster, caller, context)
  if (fault === null) await channel.call('offer', inputFaults.plan(await channel.call('observe')))
}
