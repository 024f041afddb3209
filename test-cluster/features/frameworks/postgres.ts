/** A temporary PostgreSQL server that trusts the user `postgres` on the loopback interface. */
import { execFile, spawn } from 'node:child_process'
import { once } from 'node:events'
import { chownSync, existsSync, globSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { delimiter, join } from 'node:path'
import { promisify } from 'node:util'
import { allocatePorts } from '@trimaran/test-support/ports'
import { children, installed, run, until } from '../../support/run.ts'

const hint = 'apt-get install postgresql provides it'
const startTimeoutMs = 60_000
/** PostgreSQL refuses to run as root. */
const nobody = process.getuid?.() === 0 ? { uid: 65_534, gid: 65_534 } : undefined

/** Debian does not put the server's programs on the PATH. */
function program(name: string): string {
  const path = (process.env['PATH'] ?? '').split(delimiter)
  const folders = [...path, ...globSync('/usr/lib/postgresql/*/bin')]
  return folders.map(folder => join(folder, name)).find(file => existsSync(file)) ?? name
}

export const hasPostgres = (): boolean =>
  [program('initdb'), 'psql'].every(command => installed(command, ['--version'], hint))

export async function startPostgres(): Promise<{ address: string; stop: () => Promise<void> }> {
  const port = await allocatePorts()
  const address = `127.0.0.1:${port}`
  const data = mkdtempSync(join(tmpdir(), 'trimaran-postgres-'))
  if (nobody) chownSync(data, nobody.uid, nobody.gid)
  const options = { ...nobody, cwd: data }
  const init = ['--username=postgres', '--auth=trust', '--no-locale', '--no-sync', data]
  await promisify(execFile)(program('initdb'), init, options)

  const listen = ['-h', '127.0.0.1', '-p', String(port), '-k', '']
  const server = spawn(program('postgres'), ['-D', data, '-F', ...listen], {
    ...options,
    stdio: 'ignore',
  })
  children.add(server)
  const exited = once(server, 'exit')
  async function stop(): Promise<void> {
    server.kill('SIGQUIT')
    await exited
    children.delete(server)
    rmSync(data, { recursive: true })
  }

  const probe = [`postgresql://postgres@${address}/postgres`, '-Xc', 'SELECT 1']
  const isReady = async () => (await run('psql', probe)).code === 0
  try {
    await until('PostgreSQL accepts connections', isReady, startTimeoutMs, 200)
  } catch (error) {
    await stop()
    throw error
  }
  return { address, stop }
}
