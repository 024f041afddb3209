/** Runs each program of the clients page with the library version of the compatibility tests. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { startCluster } from 'trimaran'
import { afterAll, expect, test, vi } from 'vitest'
import { apacheVersions, copyJars, hasJava, javaArguments } from '../../support/java.ts'
import { installed, Running, runOk } from '../../support/run.ts'

const page = readFileSync(new URL('../../../docs/reference/clients.md', import.meta.url), 'utf8')
const programs = page.split(/^## /m).flatMap(section =>
  Array.from(section.matchAll(/^```(\w+)\n([^]*?)^```/gm), ([, language, source]) => ({
    client: section.split('\n', 1)[0],
    language,
    source,
  })),
)

const clients = join(import.meta.dirname, '../../compatibility/compat/clients')
const directory = mkdtempSync(join(tmpdir(), 'trimaran-clients-'))
const timeoutMs = 600_000
const hint = 'its examples do not run'
afterAll(() => rmSync(directory, { recursive: true, force: true }))

function save(name: string, source: string): string {
  writeFileSync(join(directory, name), source)
  return join(directory, name)
}

/** Each returns the command that runs the program, or null if its toolchain is missing. */
const builders: Record<string, (source: string) => Promise<string[] | null>> = {
  js: source => Promise.resolve([process.execPath, '--input-type=module', '--eval', source]),
  async python(source) {
    if (!installed('python3', ['-m', 'venv', '--help'], hint)) return null
    const python = join(directory, 'bin/python')
    const requirements = join(clients, 'python/requirements.txt')
    await runOk('python3', ['-m', 'venv', directory])
    await runOk(python, ['-m', 'pip', 'install', '-r', requirements], { timeoutMs })
    return [python, '-u', '-c', source]
  },
  async java(source) {
    if (!hasJava()) return null
    const jars = join(directory, 'jars')
    await copyJars(join(clients, 'java/pom.xml'), jars, { 'kafka.version': apacheVersions.at(-1) })
    return ['java', ...javaArguments(jars, save('Example.java', source))]
  },
  async go(source) {
    if (!installed('go', ['version'], hint)) return null
    const binary = join(directory, 'example')
    const options = { cwd: join(clients, 'go'), timeoutMs }
    await runOk('go', ['build', '-o', binary, save('main.go', source)], options)
    return [binary]
  },
}

test.for(programs)(
  'the example for $client works',
  { timeout: timeoutMs },
  async ({ language, source }, { skip }) => {
    await using cluster = await startCluster({ nodes: 1 })
    await cluster.createTopic({ name: 'orders' })
    const local = source.replaceAll('localhost:9092', cluster.bootstrapServers)
    const [command, ...args] = (await builders[language](local)) ?? skip()
    const program = new Running(command, args, { cwd: import.meta.dirname })
    try {
      await vi.waitFor(
        async () => {
          expect(await cluster.records('orders'), `stderr: ${program.stderr}`).toMatchObject([
            { value: 'hello' },
          ])
          // Some examples only produce.
          if (!source.includes('billing')) return
          expect(program.stdout, `stderr: ${program.stderr}`).toMatch(/^hello$/m)
          expect(await cluster.lagOf('billing', 'orders')).toBe(0)
        },
        { timeout: 30_000, interval: 250 },
      )
    } finally {
      await program.kill()
    }
  },
)
