/** Fails the file writes of running processes, through a soft RLIMIT_FSIZE of 0. */
import { execFile } from 'node:child_process'
import { promisify } from 'node:util'
import type { Outage } from './types.ts'

const prlimit = async (pid: number, ...args: string[]): Promise<string> =>
  (await promisify(execFile)('prlimit', ['--pid', String(pid), ...args])).stdout.trim()
const readLimit = (pid: number): Promise<string> =>
  prlimit(pid, '--fsize', '--output=SOFT', '--noheadings')
const setLimit = (pid: number, limit: string): Promise<string> => prlimit(pid, `--fsize=${limit}:`)

/** A process that the supervisor restarts has no limit, because it may have to compile first. */
export async function failFileWrites(listPids: () => Promise<number[]>): Promise<Outage | string> {
  let inherited: string
  try {
    inherited = await readLimit(process.pid)
  } catch (error) {
    return `it needs Linux and prlimit from util-linux (${String(error)})`
  }
  const forEachProcess = async (action: (pid: number) => Promise<void>): Promise<void> => {
    for (const pid of await listPids())
      await action(pid).catch(async (error: unknown) => {
        if ((await listPids()).includes(pid)) throw error
      })
  }
  const limits = new Map<number, string>()
  await forEachProcess(async pid => {
    limits.set(pid, await readLimit(pid))
    await setLimit(pid, '0')
  })
  if (limits.size === 0) return 'the command was not running'
  const restored = new Set<number>()
  const end = async (): Promise<null> => {
    const { size } = restored
    await forEachProcess(async pid => {
      if ((await readLimit(pid)) !== '0') return
      await setLimit(pid, limits.get(pid) ?? inherited)
      restored.add(pid)
    })
    // A child that was forked during this pass has inherited the limit.
    return restored.size > size ? end() : null
  }
  return { end }
}
