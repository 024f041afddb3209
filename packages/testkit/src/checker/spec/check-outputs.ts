import type { Output } from '../../cluster/fault-api.ts'
import type { FixtureCluster } from '../../cluster/test-cluster.ts'
import { itemOrigins } from '../assertions/guarantees.ts'
import { assertionError } from '../fault-report.ts'
import type { Caller } from './caller.ts'
import { checkEffects } from './effects.ts'
import { checkJavaPartitioning } from './output-partitions.ts'
import { isOrdered, originsOf, partitionCountOf } from './partitioning.ts'
import type { ScenarioContext } from './scenario-context.ts'
import type { Spec } from './spec-types.ts'

export async function checkOutputs(
  spec: Spec,
  cluster: FixtureCluster,
  caller: Caller,
  context: ScenarioContext,
): Promise<void> {
  let hasChecked = false
  for (const expectation of spec.expectations) {
    const { output, guarantees } = expectation
    const { expected, uncertain } = caller.owed(expectation, spec.inputs)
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
