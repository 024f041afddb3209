import { delimiter, dirname } from 'node:path'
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
    const env = { ...Object.fromEntries(own), PATH: path, CI: 'true', NO_COLOR: '1' }
    const { stdout, stderr } = await runOk('sh', ['-c', line], { cwd, env, timeoutMs })
    return stdout + stderr
  }
