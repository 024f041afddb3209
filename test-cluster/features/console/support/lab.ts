import { mkdtempSync, readdirSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { until } from '@trimaran/local-cluster/processes/wait-until'
import { cliMain, isolatedEnvironment, Running } from '../../../support/run.ts'

/** Starts `trimaran lab` through the CLI. */
export async function startLab(port: number) {
  const scratch = mkdtempSync(join(tmpdir(), 'trimaran-lab-test-'))
  const env = isolatedEnvironment({ NO_COLOR: '1', TMPDIR: scratch })
  const running = new Running(process.execPath, [cliMain, 'lab', '--port', String(port)], { env })
  const printedLink = () => (running.assertAlive(), /^Lab +(\S+)\n/m.exec(running.stdout)?.[1])
  const link = await until('the lab prints its link', printedLink, 90_000)
  return {
    link,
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
