/** Asserts that every front end gives the same verdict for a running cluster. */
import { serveConsole } from '@trimaran/console/serve'
import type { HealthVerdict } from '@trimaran/diagnostics/verdict'
import { expect } from 'vitest'
import { command } from '@trimaran/test-support/cli/in-process-cli'

export const pollOptions = { timeout: 40_000, interval: 250 }

type Summary = Pick<HealthVerdict, 'status' | 'rule' | 'sentence' | 'why'>

export interface FrontEnds {
  /** The arguments that select the cluster: `-b`, or `--dir` for a local one. */
  readonly words: readonly string[]
  readonly bootstrapServers: string
  /** A node's own console. Without it, a standalone one is served, which starts faster. */
  readonly consoleUrl?: string
  readonly explain?: () => Summary
  /** Returns the metrics of all nodes that respond. */
  readonly metrics: () => string | Promise<string>
}

export interface ExpectedVerdict {
  readonly status?: HealthVerdict['status']
  readonly rule: HealthVerdict['rule']
  readonly sentence: RegExp
  /** Must occur in the sentence or in its explanation. */
  readonly cause: RegExp
}

export async function verdictAt(url: string): Promise<HealthVerdict> {
  const response = await fetch(`${url}/api/v1/overview`)
  if (!response.ok) throw new Error(await response.text())
  return (await response.json()).verdict
}

async function check(...words: string[]): Promise<Summary> {
  const { stdout, stderr, code } = await command([...words, '--check', '--json'])
  if (stdout === '') throw new Error(stderr)
  const { verdict, health = verdict } = JSON.parse(stdout)
  const failureCodes = health.rule === 'well' ? [4, 5] : [4]
  expect(health.status === 'healthy' ? [0] : failureCodes).toContain(code)
  return health
}

export async function expectSameVerdict(
  cluster: FrontEnds,
  { status = 'unhealthy', rule, sentence, cause }: ExpectedVerdict,
): Promise<void> {
  const { words, bootstrapServers, consoleUrl, explain } = cluster
  const standalone = consoleUrl === undefined ? await serveConsole({ bootstrapServers }) : null
  const frontEnds = {
    why: () => check('why', ...words),
    'cluster status -b': () => check('cluster', 'status', '-b', bootstrapServers),
    ...(words[0] === '--dir' && { 'cluster status': () => check('cluster', 'status', ...words) }),
    console: () => verdictAt(consoleUrl ?? standalone.url),
    ...(explain && { explain }),
  }
  try {
    for (const [name, read] of Object.entries(frontEnds)) {
      const summary = async () => {
        const got = await read()
        return [name, got.status, got.rule, got.sentence, `${got.sentence} ${got.why}`]
      }
      await expect
        .poll(summary, pollOptions)
        .toEqual([
          name,
          status,
          rule,
          expect.stringMatching(sentence),
          expect.stringMatching(cause),
        ])
    }
  } finally {
    await standalone?.close()
  }
  const firing = async () => [
    ...new Set((await cluster.metrics()).match(/(?<=^trimaran_health_\w+\{\w+=")\w+(?="\} 1$)/gm)),
  ]
  await expect
    .poll(firing, pollOptions)
    .toEqual(rule === 'well' ? [status] : expect.arrayContaining([status, rule]))
}

export const healthy: ExpectedVerdict = {
  status: 'healthy',
  rule: 'well',
  sentence: /^The cluster is healthy\./,
  cause: /no replica has fallen behind/,
}
