/** The test body that a spec describes. */
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { assertionError, StaleEffectsError } from '../faults/fault-report.ts'
import { itemOrigins } from '../faults/guarantees.ts'
import { channelOf } from '../faults/scenario.ts'
import { supervisorOf } from '../faults/supervisor.ts'
import type { Output } from '../faults/types.ts'
import type { ScenarioFixtures } from '../faults/under-faults.ts'
import type { Readiness } from '../process/types.ts'
import type { TestCluster } from '../test-cluster.ts'
import { CallRun } from './call-run.ts'
import { Caller } from './caller.ts'
import { checkEffects, rejectStaleEffects } from './effects.ts'
import { reservePort } from './free-port.ts'
import type { InputFaults } from './input-faults.ts'
import { InputRun } from './input-run.ts'
import { isDerived, writeRecords } from './input-scenario.ts'
import { checkJavaPartitioning } from './output-partitions.ts'
import { isOrdered, originsOf, partitionCountOf, placeRecords } from './partitioning.ts'
import { runHelper, type ScenarioContext, toCommand } from './scenario-context.ts'
import type { Spec } from './spec-types.ts'
import { addressVariables, expandVariables, withEnv } from './variables.ts'

/** On a busy machine, writing transactions or large records must not use the application's time. */
const inputWriteMs = 300_000

export interface ScenarioOptions extends Pick<
  ScenarioContext,
  'signal' | 'onStep' | 'mayPollSlowly'
> {
  readonly command: readonly string[]
  readonly inputFaults: InputFaults
  /** The scenario's label. */
  readonly scenario: string
  /** Registers work for when the application has stopped, which is after the body returns. */
  readonly defer: (cleanUp: () => unknown) => void
}

interface OpenContext extends ScenarioContext {
  readonly directory: string
  readonly variablesFor: (addresses: Spec['dependencies']) => ScenarioContext['variables']
}

function readinessOf({ ready }: Spec, { variables }: ScenarioContext): Readiness | undefined {
  if (ready === undefined) return undefined
  const text = expandVariables(ready.text, variables)
  return { output: { output: text }, port: { port: Number(text) }, url: { url: text } }[ready.kind]
}

async function openContext(
  spec: Spec,
  cluster: TestCluster,
  { signal, onStep, defer, mayPollSlowly = false }: ScenarioOptions,
): Promise<OpenContext> {
  const directory = await mkdtemp(join(tmpdir(), 'trimaran-test-'))
  // Windows keeps the files of a killed process locked for a moment.
  defer(() => rm(directory, { recursive: true, force: true, maxRetries: 5 }))
  const reserved = await reservePort()
  defer(() => reserved.release())
  const own = {
    PORT: String(reserved.port),
    TEST_DIR: directory,
    ...(spec.cluster.registry && { SCHEMA_REGISTRY_URL: cluster.registryUrl }),
  }
  const variablesFor: OpenContext['variablesFor'] = addresses =>
    withEnv({ ...own, ...addressVariables(addresses) }, spec.env)
  const variables = variablesFor(spec.dependencies)
  return { cluster, signal, onStep, mayPollSlowly, directory, variables, variablesFor }
}

/** Only the application gets the proxies, so that the other commands work during an outage. */
async function applicationContext(
  spec: Spec,
  context: OpenContext,
  dependencies: ScenarioFixtures['dependencies'],
): Promise<ScenarioContext> {
  await dependencies.directory(context.directory)
  const proxies: Record<string, string> = {}
  for (const [name, target] of Object.entries(spec.dependencies))
    proxies[name] = (await dependencies.proxy(target)).address
  return { ...context, variables: context.variablesFor(proxies) }
}

async function checkOutputs(
  spec: Spec,
  cluster: TestCluster,
  caller: Caller,
  context: ScenarioContext,
): Promise<void> {
  let hasChecked = false
  for (const expectation of spec.expectations) {
    const { output, guarantees } = expectation
    const { expected, uncertain } = caller.owed(expectation)
    if (expected.length === 0) continue
    hasChecked = true
    const order = isOrdered(expectation) && { [itemOrigins]: originsOf(spec, expectation) }
    const check = async (source: Output): Promise<void> => {
      for (const { kind, options } of guarantees)
        await cluster.assert[kind](source, expected, { ...options, ...order, uncertain })
    }
    await (typeof output === 'string' ? check(output) : checkEffects(output, context, check))
    if (typeof output === 'string' && expectation.partitioner === 'java')
      checkJavaPartitioning(output, await cluster.records(output), partitionCountOf(spec, output))
  }
  if (!hasChecked)
    throw assertionError('The application acknowledged no record that the spec expects output for.')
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
