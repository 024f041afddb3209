/**
 * A shell in an empty directory, in which a test types commands and follows the manual's
 * procedures.
 */
import assert from 'node:assert/strict'
import { execFile } from 'node:child_process'
import { globSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { defaultDirectory, writeState } from '@trimaran/local-cluster/processes/state'
import { onTestFinished, vi } from 'vitest'
import { cliMain } from '../../support/run.ts'

const promptingCommands = [
  'acls delete',
  'elect --type',
  'quorum recover',
  'strays delete',
  'strays restore',
]

const root = join(import.meta.dirname, '../../..')

/** Returns the `sh` blocks under a heading. */
export function recipe(heading: string): string[] {
  const [section, ...others] = globSync('docs/{deploy,operate}/*.md', { cwd: root })
    .flatMap(page => readFileSync(join(root, page), 'utf8').split(/^#{2,3} /m))
    .filter(each => each.startsWith(`${heading}\n`))
  if (section === undefined || others.length > 0)
    throw new Error(`The manual must have exactly one section named "${heading}".`)
  return Array.from(section.matchAll(/^```sh\n([^]*?)^```/gm), match => match[1] as string)
}

export class Operator {
  readonly directory = mkdtempSync(join(tmpdir(), 'trimaran-recipe-'))
  readonly #bin = join(this.directory, 'bin')

  /**
   * The cluster has the ten ports from `port` on: three for clients, three for nodes and three for
   * HTTP.
   */
  constructor(port: number, nodeCount = 3, more: { readonly isSecured?: true } = {}) {
    const nodes = seq(1, nodeCount).map(id => ({
      id,
      port: port + id,
      nodePort: port + 3 + id,
      httpPort: port + 6 + id,
    }))
    writeState(join(this.directory, defaultDirectory), {
      clusterId: 'recipesAAAAAAAAAAAAAAA',
      nodes,
      ...more,
    })
    mkdirSync(this.#bin)
    const program = (name: string, line: string): void =>
      writeFileSync(join(this.#bin, name), `#!/bin/sh\n${line}\n`, { mode: 0o755 })
    program('npx', 'exec "$@"')
    // The manual's commands are for a terminal, where the operator would type yes.
    const consent = `case "$1 $2" in ${promptingCommands.map(each => `'${each}'`).join('|')}) set -- "$@" --yes ;; esac`
    program('trimaran', `${consent}\nexec '${process.execPath}' '${cliMain}' "$@"`)
    onTestFinished(async () => {
      await this.run('trimaran cluster down || true')
      rmSync(this.directory, { recursive: true, force: true })
    }, 60_000)
  }

  /** Returns what the commands print. The first one that fails ends the test. */
  async run(commands: string): Promise<string> {
    const env = { ...process.env, NO_COLOR: '1', PATH: `${this.#bin}:${process.env['PATH']}` }
    const options = { cwd: this.directory, env, maxBuffer: 64 * 1024 * 1024 }
    const { stdout } = await promisify(execFile)(
      'bash',
      ['-euo', 'pipefail', '-c', commands],
      options,
    ).catch((error: Error & { stdout: string }) => {
      throw new Error(`${error.message}\n${error.stdout}`)
    })
    return stdout
  }

  follow(heading: string, block = 0): Promise<string> {
    const commands = recipe(heading)[block]
    if (commands === undefined) throw new Error(`"${heading}" has no block ${block} of commands`)
    return this.run(commands)
  }

  async values(topic: string): Promise<number[]> {
    const text = await this.run(`trimaran consume ${topic} --from-beginning --exit-at-end`)
    return text.split('\n').slice(0, -1).map(Number)
  }

  untilStatus(pattern: RegExp): Promise<void> {
    const check = async (): Promise<void> =>
      assert.match(await this.run('trimaran cluster status'), pattern)
    return vi.waitFor(check, { timeout: 60_000, interval: 200 })
  }
}

/** Returns what `seq` prints. */
export const seq = (first: number, last: number): number[] =>
  Array.from({ length: last - first + 1 }, (_, at) => first + at)

export const allClear = /every replica in sync/
