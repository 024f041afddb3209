import type { FaultName } from '../faults/catalog.ts'
import type { OfferedScenarios, Usage } from '../scenario.ts'
import { Backlog } from './backlog.ts'
import { planIdleInput, planSparseInput } from './idle-input.ts'
import type { InputPlan, InputScenario } from './input-scenario.ts'
import { planMalformedInput, planTombstones } from './invalid-input.ts'
import { multiplyInput } from './multiply-input.ts'
import { planOffsetGaps } from './offset-gaps.ts'
import type { Spec } from '../spec/spec-types.ts'
import { planAddedPartitions, planDuplicateInput, planOffsetOutOfRange } from './topic-changes.ts'
import {
  planCompressedInput,
  planLargeRecord,
  planOversizedRecord,
  planUnusualRecords,
} from './unusual-input.ts'

/** They are opt-in for `test.underFaults`, where they cannot apply. */
export const defaultInputFaults: readonly FaultName[] = ['offset-gaps', 'backlog', 'idle-input']

/** The body restarts the usual timeout after it has written the input, and at each later step. */
const stepsMs = 3_600_000

type Planner = (spec: Spec, usage: Usage) => InputPlan

const forTopics =
  (plan: Planner): Planner =>
  (spec, usage) =>
    spec.inputs.some(each => 'topic' in each) ? plan(spec, usage) : 'no input is a topic'

const planners: Partial<Record<FaultName, Planner>> = {
  'offset-gaps': forTopics(planOffsetGaps),
  tombstone: forTopics(planTombstones),
  'malformed-input': planMalformedInput,
  'duplicate-input': forTopics(planDuplicateInput),
  'large-record': planLargeRecord,
  'oversized-record': planOversizedRecord,
  'idle-input': planIdleInput,
  'sparse-input': planSparseInput,
  'offset-out-of-range': planOffsetOutOfRange,
  'added-partitions': planAddedPartitions,
  'unusual-records': planUnusualRecords,
  'compressed-input': forTopics(planCompressedInput),
}

/** Plans the selected faults that change a spec's input, and keeps their scenarios. */
export class InputFaults {
  backlog: Backlog | null = null
  readonly #spec: Spec
  readonly #selected: readonly FaultName[]
  readonly #scenarios = new Map<string, InputScenario>()

  constructor(spec: Spec, selected: readonly FaultName[]) {
    this.#spec = spec
    this.#selected = selected
  }

  /** `usage` is that of the run without faults. */
  plan(usage: Usage): OfferedScenarios {
    const offered: OfferedScenarios = {}
    // Each input has at most one idle period.
    const extraMs = stepsMs + (this.#spec.idleMs ?? 0) * this.#spec.inputs.length
    for (const fault of this.#selected) {
      const plan = this.#planFault(fault, usage)
      if (typeof plan === 'string') offered[fault] = plan
      if (typeof plan !== 'object') continue
      const extended = plan.map(each => ({ ...each, scenario: { extraMs, ...each.scenario } }))
      offered[fault] = extended.map(({ scenario }) => scenario)
      for (const each of extended) this.#scenarios.set(`${fault} ${each.scenario.label}`, each)
    }
    return offered
  }

  find(fault: FaultName | null, label: string): InputScenario | undefined {
    return this.#scenarios.get(`${fault} ${label}`)
  }

  #planFault(fault: FaultName, usage: Usage): InputPlan | undefined {
    const spec = this.#spec
    if (fault !== 'backlog') return planners[fault]?.(spec, usage)
    const extended = multiplyInput(spec)
    if (typeof extended === 'string') return extended
    this.backlog ??= new Backlog(spec, extended)
    return this.backlog.plan(usage)
  }
}
