/** Compares `trimaran diff` and an unchanged `trimaran apply` with a listing of the same items. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { allocatePorts } from '@trimaran/test-support/ports'
import { runOk } from '../../support/run.ts'
import { buildPackage, root } from './builds.ts'
import { BulkNode } from './bulk/bulk-node.ts'
import { medianOf } from './figures.ts'

const [ratioMax, growthMax] = [3, 13]
const sizes = [
  { topicCount: 1000, rounds: 5 },
  { topicCount: 10_000, rounds: 1 },
]
const topicsPerUser = 10
const readersPerTopic = 5

const settings = {
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'super.users': 'User:ANONYMOUS',
}

/** Each topic has two configs and ten ACLs. Each rule names one topic, as people write them. */
function buildFile(topicCount: number): string {
  const lines = ["scope: { topics: '*', acls: '*' }", 'topics:']
  for (let topic = 0; topic < topicCount; topic++)
    lines.push(
      `  topic-${topic}:`,
      '    partitions: 1',
      '    config: { cleanup.policy: compact, retention.ms: 86400000 }',
    )
  lines.push('users:')
  for (let first = 0; first < topicCount; first += topicsPerUser)
    for (let reader = 0; reader < readersPerTopic; reader++) {
      lines.push(`  user-${first}-${reader}:`, '    acls:')
      for (let topic = first; topic < first + topicsPerUser; topic++)
        lines.push(`      - { allow: [read, write], topic: topic-${topic} }`)
    }
  return `${lines.join('\n')}\n`
}

/** Returns the exit code. */
export async function runApply(): Promise<number> {
  const main = join(await buildPackage(root), 'main.js')
  const directory = mkdtempSync(join(tmpdir(), 'trimaran-bench-'))
  const [file, dataDirectory] = [join(directory, 'cluster.yaml'), join(directory, 'data')]
  const node = new BulkNode({
    main,
    port: await allocatePorts(),
    dataDirectory,
    settings,
    hasRegistry: false,
  })
  async function time(...args: string[]): Promise<number> {
    const startedMs = performance.now()
    await runOk(process.execPath, [main, ...args, '-b', node.bootstrapServers], {
      timeoutMs: 120_000,
    })
    return performance.now() - startedMs
  }
  // No command lists the configs of all topics, so the listing reads less than the others.
  const commands = {
    listing: async () => (await time('topics', 'describe')) + (await time('acls', 'list')),
    diff: () => time('diff', file),
    apply: () => time('apply', file),
  }
  const smallestMs = new Map<string, number>()
  let isMet = true
  try {
    await node.untilReady()
    process.stdout.write(
      '| topics | ACLs | command | seconds | ÷ listing |\n|---:|---:|---|---:|---:|\n',
    )
    for (const { topicCount, rounds } of sizes) {
      writeFileSync(file, buildFile(topicCount))
      await time('apply', file, '--yes')
      const samples = new Map(Object.keys(commands).map(name => [name, [] as number[]]))
      for (let round = 0; round < rounds; round++)
        for (const [name, measure] of Object.entries(commands))
          samples.get(name)?.push(await measure())
      for (const [name, timesMs] of samples) {
        const timeMs = medianOf(timesMs)
        const ratio = timeMs / medianOf(samples.get('listing') ?? [])
        if (name !== 'listing')
          isMet &&= smallestMs.has(name)
            ? timeMs / smallestMs.get(name)! <= growthMax
            : ratio < ratioMax
        if (!smallestMs.has(name)) smallestMs.set(name, timeMs)
        const cells = [
          topicCount,
          topicCount * readersPerTopic * 2,
          name,
          (timeMs / 1000).toFixed(2),
          ratio.toFixed(1),
        ]
        process.stdout.write(`| ${cells.join(' | ')} |\n`)
      }
    }
  } finally {
    await node.stop()
    rmSync(directory, { recursive: true, force: true, maxRetries: 5 })
  }
  if (!isMet)
    process.stdout.write(
      `Missed: under ${ratioMax} × the listing, and at most ${growthMax} × the time at 10 × the size.\n`,
    )
  return isMet ? 0 : 1
}
