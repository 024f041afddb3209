/** Records the conditions of a run, which are needed to compare its results. */
import { execFileSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { arch, availableParallelism, cpus, loadavg, platform, release, totalmem } from 'node:os'
import { join } from 'node:path'
import type { ClusterFacts } from './cluster.ts'

export interface Conditions {
  readonly date: string
  /** The package version of the measured sources. Samples saved by 0.3.0 do not have it. */
  readonly version?: string
  readonly commit: string
  readonly cpu: string
  readonly cores: number
  readonly memoryGib: number
  readonly system: string
  readonly node: string
  /** The load average before the first measurement. A high value adds noise to every result. */
  readonly loadBefore: number
  /** The comparison cluster, if any. The protocol does not reveal which software it runs. */
  readonly beside?: ClusterFacts
  /** The value of --beside-name. */
  readonly besideName?: string
  /** The commit of the earlier release; absent means that none was measured. */
  readonly release?: string
}

export function readConditions(root: string): Conditions {
  const manifest = readFileSync(join(root, 'package.json'), 'utf8')
  const { version } = JSON.parse(manifest) as { version: string }
  return {
    version,
    date: new Date().toISOString().slice(0, 10),
    commit: commitOf(root),
    cpu: cpus()[0]?.model.trim() ?? 'unknown',
    cores: availableParallelism(),
    memoryGib: Math.round(totalmem() / 2 ** 30),
    system: `${platform()} ${release().split('-')[0]} ${arch()}`,
    node: process.version,
    loadBefore: Number((loadavg()[0] ?? 0).toFixed(1)),
  }
}

/** Returns the commit, with a + if the sources differ from it. */
export function commitOf(root: string): string {
  try {
    const git = (...args: readonly string[]): string =>
      execFileSync('git', args, {
        cwd: root,
        encoding: 'utf8',
        stdio: ['ignore', 'pipe', 'ignore'],
      })
    const isChanged = git('status', '--porcelain', '--', 'packages').trim() !== ''
    return git('rev-parse', '--short', 'HEAD').trim() + (isChanged ? '+' : '')
  } catch {
    return 'not a git checkout'
  }
}
