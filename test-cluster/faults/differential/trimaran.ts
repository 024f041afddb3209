import assert from 'node:assert/strict'
import { mkdir } from 'node:fs/promises'
import { join } from 'node:path'
import type { HealthVerdict } from '@trimaran/diagnostics/verdict'
import { cliMain, type Outcome, run, runOk } from '../../support/run.ts'
import { type Cluster, type Product, stepTimeoutMs } from './cluster.ts'
import type { Health } from './comparison.ts'

const root = join(import.meta.dirname, '../../..')

export async function trimaranProduct(): Promise<Product> {
  const lastChange = ['log', '-1', '--format=%h', '--', 'packages', 'deploy']
  return {
    version: (await runOk('git', lastChange, { cwd: root })).stdout.trim(),
    // A node formats an empty directory when it starts.
    format: node => mkdir(node.dataDirectory),
    serverCommand: file => [process.execPath, cliMain, 'start', '--config', file],
    tool: async (name, args) =>
      (await runOk(process.execPath, [cliMain, 'script', name, ...args])).stdout,
    async deploymentSettings() {
      const chart = join(root, 'deploy/helm/trimaran')
      const { stdout } = await runOk('helm', ['template', chart, '--set', 'persistence.size=128Mi'])
      const lines = [...stdout.matchAll(/^\s*(log\.[a-z.]+)=(.*)$/gm)]
      assert(lines.length > 0, 'the rendered chart has no log settings')
      return Object.fromEntries(lines.map(([, key, value]) => [key, value]))
    },
  }
}

/** Runs a command line that begins with `trimaran`, as an operator would paste it into a shell. */
export async function runCommand(cluster: Cluster, command: string): Promise<Outcome> {
  const target = command.includes(' -b ') ? '' : ` -b ${cluster.bootstrapServers}`
  const script = command.replace(/^trimaran/, '"$$0" "$$1"') + target
  const options = { cwd: cluster.directory, timeoutMs: stepTimeoutMs }
  const outcome = await run('sh', ['-c', script, process.execPath, cliMain], options)
  console.log(`$ ${command}\n${outcome.stdout}${outcome.stderr}exit code ${outcome.code}`)
  return outcome
}

/** `why` may refer to `topics describe`, which shows the command and its cost. */
async function followAdvice(cluster: Cluster, command: string | null): Promise<string | null> {
  if (!command?.startsWith('trimaran topics describe')) return command
  const { stdout, stderr } = await runCommand(cluster, command)
  return /\btrimaran .*$/m.exec(stdout + stderr)?.[0] ?? null
}

export async function checkHealth(cluster: Cluster): Promise<Health> {
  const [why, status] = await Promise.all([
    runCommand(cluster, 'trimaran why --check --json'),
    runCommand(cluster, 'trimaran cluster status --check --json'),
  ])
  const { verdict } = JSON.parse(why.stdout) as { verdict: HealthVerdict }
  const { health } = JSON.parse(status.stdout) as { health: Pick<HealthVerdict, 'status' | 'rule'> }
  const remedy = verdict.remedies.find(({ command }) => command?.startsWith('trimaran '))
  return {
    why: { exitCode: why.code, status: verdict.status, rule: verdict.rule },
    clusterStatus: { exitCode: status.code, status: health.status, rule: health.rule },
    command: await followAdvice(cluster, remedy?.command ?? null),
  }
}
