export type { Scenario, ScenarioContext } from '@trimaran/chaos/scenarios'
