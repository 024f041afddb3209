/**
 * Plans a `.ci/run`, which passes on its arguments:
 *
 *   node scripts/ci/main.ts FOLDER [--changed [BASE]] [--shard N/M] [--list] [--bail]
 *
 * Writes the selected jobs to FOLDER/jobs and their tools to FOLDER/tools, one per line, and
 * creates FOLDER/is-complete if the shards together run everything. The reasons go to stderr, so
 * that the lists of different runs can be compared.
 */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { root } from '../tiers/projects.ts'
import { type Selection, selectAffected, toolsFor } from './affected.ts'
import { Dependencies } from './dependencies.ts'
import { findChanges, listFiles, UsageError } from './git.ts'
import { allJobs, costOf, type Job, jobName, toShards } from './jobs.ts'

const shardsMax = 100
const shardUsage = `--shard needs N/M with 1 <= N <= M <= ${shardsMax}, as in --shard 1/3`

function parse(args: string[]) {
  const options = {
    changed: { type: 'boolean' },
    shard: { type: 'string' },
    list: { type: 'boolean' },
    bail: { type: 'boolean' },
  } as const
  try {
    const words = args.flatMap(arg =>
      arg.startsWith('--changed=') ? ['--changed', arg.slice(10)] : [arg],
    )
    return parseArgs({ args: words, options, allowPositionals: true })
  } catch (error) {
    const [message = ''] = (error as Error).message.split(/\.\s/)
    throw new UsageError(message.startsWith("Option '--shard") ? shardUsage : message)
  }
}

function parseShard(text: string): { readonly number: number; readonly count: number } {
  const [number = 0, count = 0] = /^(\d+)\/(\d+)$/.exec(text)?.slice(1).map(Number) ?? []
  if (number < 1 || number > count || count > shardsMax)
    throw new UsageError(`${shardUsage}, but got "${text}"`)
  return { number, count }
}

const linesOf = (items: readonly string[]): string => items.map(item => `${item}\n`).join('')

function plan(folder: string, args: string[]): void {
  const { values, positionals } = parse(args)
  const unexpected = positionals[values.changed ? 1 : 0]
  if (unexpected !== undefined) throw new UsageError(`unexpected argument "${unexpected}"`)
  const { number, count } = parseShard(values.shard ?? '1/1')
  const changes = values.changed ? findChanges(root, positionals[0]) : undefined
  const graph = new Dependencies(root, [...listFiles(root), ...(changes?.files ?? [])])
  const all = allJobs()
  let selection: Selection = { jobs: all, reasons: [] }
  if (changes === null) {
    selection = { jobs: all, reasons: ['found no base, so everything runs; try --changed BASE'] }
  } else if (changes !== undefined) {
    const { jobs, reasons } = selectAffected(all, graph, changes)
    selection = {
      jobs,
      reasons: [`files changed since ${changes.base}: ${changes.files.length}`, ...reasons],
    }
  }
  const jobs: readonly Job[] = toShards(selection.jobs, count)[number - 1] ?? []
  const tools = toolsFor(jobs, graph)
  const percent = Math.round((100 * costOf(jobs)) / costOf(all))
  const summary = [
    ...selection.reasons,
    `selected ${jobs.length} of ${all.length} commands and test files, about ${percent}% of the time`,
    `tools: ${tools.join(', ') || 'none'}`,
  ]
  process.stderr.write(linesOf(summary.map(line => `ci: ${line}`)))
  writeFileSync(join(folder, 'jobs'), linesOf(jobs.map(jobName)))
  writeFileSync(join(folder, 'tools'), linesOf(tools))
  if (selection.jobs.length === all.length) writeFileSync(join(folder, 'is-complete'), '')
}

try {
  const [folder = '.', ...args] = process.argv.slice(2)
  plan(folder, args)
} catch (error) {
  if (!(error instanceof UsageError)) throw error
  process.stderr.write(`error: ${error.message}\n`)
  process.exitCode = 2
}
