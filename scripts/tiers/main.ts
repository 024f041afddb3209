/**
 * Runs the stages of one tier, or those that are named, and ends with their times and `N passed, N failed, N skipped`.
 *
 *   node scripts/tiers/main.ts check|test|ci|extended [STAGE…] [--list] [--tally FILE]
 *     [--fail-on-skip]
 *
 * With --tally, the summary includes the runs that were given the same file before.
 */
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { parseArgs } from 'node:util'
import { runStage } from './run-stage.ts'
import { type Stage, stages } from './stages.ts'
import { emptyTally, summaryText, type Tally } from './tally.ts'

const listText = (listed: readonly Stage[]): string =>
  listed.map(({ name, about }) => `  ${name.padEnd(16)}${about}\n`).join('')

function refuse(message: string): never {
  process.stderr.write(`error: ${message}\n`)
  process.exit(2)
}

function parse() {
  try {
    const options = {
      list: { type: 'boolean' },
      tally: { type: 'string' },
      'fail-on-skip': { type: 'boolean' },
    } as const
    return parseArgs({ options, allowPositionals: true })
  } catch (error) {
    return refuse(
      `${(error as Error).message.split('. ')[0]}. Name stages, or see them with --list.`,
    )
  }
}

const { values, positionals } = parse()
const [tier, ...names] = positionals
const ofTier = stages.filter(
  each => each.tier === tier || (tier === 'test' && each.tier === 'check'),
)
if (ofTier.length === 0) refuse('name a tier: check, test, ci or extended')
const stageNamed = (name: string): Stage =>
  ofTier.find(each => each.name === name || each.alias === name) ??
  refuse(`this tier has no stage "${name}". It has:\n${listText(ofTier).trimEnd()}`)
const chosen = names.length === 0 ? ofTier : names.map(stageNamed)

if (values.list) {
  process.stdout.write(listText(chosen))
} else {
  const file = values.tally
  const tally =
    file !== undefined && existsSync(file)
      ? (JSON.parse(readFileSync(file, 'utf8')) as Tally)
      : emptyTally()
  for (const stage of chosen) await runStage(stage, tally)
  if (values['fail-on-skip'] && tally.skipped.length > 0)
    tally.failures.push('Tests were skipped. Install the tools that they need: CONTRIBUTING.md')
  if (file !== undefined) writeFileSync(file, JSON.stringify(tally))
  process.stdout.write(`\n${summaryText(tally)}\n`)
  process.exitCode = tally.failures.length === 0 ? 0 : 1
}
