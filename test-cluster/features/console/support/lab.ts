import { mkdtempSync, readdirSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { LabState } from '@trimaran/console/lab'
import { until } from '@trimaran/local-cluster/processes/wait-until'
import { expect } from 'vitest'
import { cliMain, isolatedEnvironment, Running } from '../../../support/run.ts'

/** Starts `trimaran lab` through the CLI. */
export async function startLab(port: number) {
  const scratch = mkdtempSync(join(tmpdir(), 'trimaran-lab-test-'))
  const env = isolatedEnvironment({ NO_COLOR: '1', TMPDIR: scratch })
  const running = new Running(process.execPath, [cliMain, 'lab', '--port', String(port)], { env })
  const printedLink = () => (running.assertAlive(), /^Lab +(\S+)\n/m.exec(running.stdout)?.[1])
  const link = await until('the lab prints its link', printedLink, 90_000)
  const bootstrapServer = await until(
    'the lab prints its brokers',
    () => /^Clients +(\S+)\n/m.exec(running.stdout)?.[1],
  )
  return {
    link,
    bootstrapServer,
    /**
     * Sends Ctrl-C, and returns the lab's output and any cluster directories that it left behind.
     */
    async end() {
      running.child.kill('SIGINT')
      return {
        ...(await running.outcome()),
        left: readdirSync(scratch).filter(name => name.startsWith('trimaran-lab')),
      }
    },
    async [Symbol.asyncDispose]() {
      running.child.kill('SIGINT')
      await running.outcome()
      rmSync(scratch, { recursive: true, force: true })
    },
  }
}

/** Logs in with the lab's link, and operates the lab through its HTTP API. */
export async function operateLab(link: string) {
  let authorization = {}
  async function call(path: string, body?: unknown) {
    const response = await fetch(new URL(`/api/v1/${path}`, link), {
      ...(body !== undefined && { method: 'POST', body: JSON.stringify(body) }),
      headers: { 'content-type': 'application/json', ...authorization },
    })
    return response.json() as Promise<LabState & { token: string }>
  }
  const { token } = await call('login', { code: new URL(link).hash.replace('#code=', '') })
  authorization = { authorization: `Bearer ${token}` }
  /** Starts an operation, and returns the lab's state once that has succeeded. */
  async function press(name: string, input = {}): Promise<LabState> {
    expect(await call(`actions/lab-${name}`, { input })).not.toHaveProperty('error')
    const idle = async () => call('lab').then(state => state.busyWith === null && state)
    const state = await until('the lab is done', idle, 200_000, 100)
    expect(state.failure).toBeNull()
    return state
  }
  return { call, press }
}
