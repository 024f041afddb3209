import { delimiter, dirname } from 'node:path'
import { allocatePorts } from '@trimaran/test-support/ports'
import { isolatedEnvironment, runOk } from '../../support/run.ts'

export const timeout = 300_000

/**
 * Excludes this repository's node_modules, which could mask a program missing from an installation.
 */
const path = [
  dirname(process.execPath),
  ...(process.env['PATH'] ?? '')
    .split(delimiter)
    .filter(folder => !folder.includes('node_modules/.bin')),
].join(delimiter)

/** Returns a function that runs a shell command in a folder, and resolves with its output. */
export const shellIn =
  (cwd: string) =>
  async (line: string, timeoutMs = timeout): Promise<string> => {
    const own = Object.entries(isolatedEnvironment()).filter(
      ([name]) => !/^npm_(package|lifecycle|config_local)/.test(name),
    )
    const env = {
      ...Object.fromEntries(own),
      PATH: path,
      CI: 'true',
      NO_COLOR: '1',
      npm_config_audit: 'false',
    }
    const { stdout, stderr } = await runOk('sh', ['-c', line], { cwd, env, timeoutMs })
    return stdout + stderr
  }

/** Resolves with how many of 1,000 records are there after their leader has died. */
export async function recordsAfterKill(
  shell: (line: string) => Promise<string>,
  trimaran: string,
): Promise<number> {
  await shell(`npx trimaran cluster up --detach --port ${await allocatePorts()}`)
  try {
    await shell(`${trimaran} topics create orders --partitions 6 --replication-factor 3`)
    await shell(`seq 1 1000 | ${trimaran} produce orders`)
    await shell(`${trimaran} cluster kill --leader-of orders`)
    const read = await shell(
      `${trimaran} consume orders --from-beginning --exit-at-end 2>/dev/null`,
    )
    return new Set(read.trim().split('\n').map(Number)).size
  } finally {
    await shell(`${trimaran} cluster down --wipe`)
  }
}
