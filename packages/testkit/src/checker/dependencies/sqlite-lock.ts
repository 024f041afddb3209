import { existsSync } from 'node:fs'
import { basename } from 'node:path'
import { buildInvocation } from '../process/invocation.ts'
import { launch } from '../process/reaper.ts'
import type { Outage } from './types.ts'

/**
 * Runs in its own process, because it blocks while it waits, and because a process loses its POSIX
 * locks when it closes any descriptor of the file. The timer keeps the connection referenced.
 */
const program = `
try {
  const database = new (require('node:sqlite').DatabaseSync)(process.argv[1])
  database.exec('PRAGMA busy_timeout = 3000; BEGIN IMMEDIATE')
  console.log('locked')
  setInterval(() => database, 60000)
} catch (error) {
  console.error(error.message)
}`

/** Takes the write lock, which leaves readers unaffected, or returns why it could not. */
export async function lockDatabase(path: string): Promise<Outage | string> {
  if (!existsSync(path)) return `${basename(path)} did not exist yet`
  const command = [process.execPath, '--no-warnings', '-e', program, path]
  const locked = Promise.withResolvers<null>()
  let errors = ''
  const invocation = buildInvocation({ command, env: { NODE_OPTIONS: undefined } }, [])
  const holder = launch(invocation, (stream, text) => {
    if (stream === 'stdout') locked.resolve(null)
    else errors += text
  })
  if ((await Promise.race([locked.promise, holder.ended])) !== null)
    return `${basename(path)} could not be locked (${errors.trim()})`
  return {
    end: async () => {
      holder.kill()
      await holder.ended
      return null
    },
  }
}
