/** Generates the results section of docs/reference/fault-comparison.md. */
import assert from 'node:assert/strict'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import {
  compare,
  healthViolations,
  type Observation,
  type Result,
  type Side,
} from './comparison.ts'
import type { Scenario } from './scenarios.ts'

export interface Row extends Readonly<Record<Side, Result>> {
  readonly scenario: Scenario
}

const page = join(import.meta.dirname, '../../../docs/reference/fault-comparison.md')
const generatedSection = /(?<=<!-- begin results -->\n)[^]*(?=<!-- end results -->)/

function describeObservation({ acknowledged, lost, outage }: Observation): string {
  const state = outage === null ? 'available' : `unavailable (${outage})`
  if (lost === null) return state
  return `${state}, ${lost.toLocaleString('en-US')} of ${acknowledged.toLocaleString('en-US')} lost`
}

export function describeResult(result: Result): string {
  const { afterCommand, health, notes } = result
  const command = health?.command?.replace(/ (-b|--topic|--partition) \S+/g, '')
  const recovery = afterCommand
    ? [`after \`${command}\`: ${describeObservation(afterCommand)}`]
    : []
  return [describeObservation(result), ...notes, ...recovery].join('; ')
}

function tableRow({ scenario, trimaran, kafka }: Row): string {
  const { verdict } = compare(trimaran, kafka)
  const wrongHealth = healthViolations(trimaran, scenario.endsHealthy).join('; ')
  const { status, rule } = trimaran.health?.why ?? {}
  const health = rule === 'well' ? status : `${status} (\`${rule}\`)`
  const cells = [
    `${scenario.description} (\`${scenario.name}\`)`,
    describeResult(trimaran),
    describeResult(kafka),
    verdict === 'worse' ? '**worse**' : verdict,
    wrongHealth === '' ? health : `**${wrongHealth}**`,
  ]
  return `| ${cells.join(' | ')} |`
}

function table(rows: readonly Row[]): string {
  const header = "| Scenario | Trimaran | Kafka | Verdict | Trimaran's health report |"
  return [header, '|---|---|---|---|---|', ...rows.map(tableRow)].join('\n')
}

export function publish(rows: readonly Row[]): void {
  const versions = (side: Side): string =>
    [...new Set(rows.map(row => row[side].version))].join(', ')
  const verdicts = rows.map(({ trimaran, kafka }) => compare(trimaran, kafka).verdict)
  const counts = [...new Set(verdicts)]
    .sort()
    .map(verdict => `${verdict}: ${verdicts.filter(each => each === verdict).length}`)
  const section = `
Apache Kafka ${versions('kafka')} and Trimaran at ${versions('trimaran')}.
Verdicts for Trimaran in ${rows.length} scenarios (${counts.join(', ')}):

${table(rows.filter((_, index) => verdicts[index] !== 'same'))}

<details>
<summary>Scenarios with the verdict "same"</summary>

${table(rows.filter((_, index) => verdicts[index] === 'same'))}

</details>

`
  const text = readFileSync(page, 'utf8')
  assert.match(text, generatedSection, `${page} has no markers for the results`)
  writeFileSync(
    page,
    text.replace(generatedSection, () => section),
  )
}
