/**
 * Runs Apache's tools and records their results in results.txt:
 *
 *   node record.ts KAFKA_LIBS_DIR [SCRIPT…] 2>output.txt
 */
import { spawn } from 'node:child_process'
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { parsed, verdictOf } from './command-lines.ts'
import { startSetting } from './setting.ts'
import { tools, type Tool } from './tools.ts'

const [jars, ...wanted] = process.argv.slice(2)
const directory = mkdtempSync(join(tmpdir(), 'trimaran-results-'))
const setting = await startSetting(directory)
const quick = ['-XX:TieredStopAtLevel=1', '-XX:+UseSerialGC', '-Dlog4j2.level=OFF']
const source = join(import.meta.dirname, 'Tools.java')
const java = spawn('java', [...quick, '-cp', `${jars}/*`, source], {
  stdio: ['pipe', 'pipe', 'inherit'],
})
const replies = createInterface(java.stdout)[Symbol.asyncIterator]()

async function request(tool: Tool, action: Tool['actions'][number], question: string) {
  const args = await setting.argumentsFor(tool, action, question)
  java.stdin.write(`${[tool.mainClass, ...args].join('\t')}\n`)
  const [code, encoded] = (await replies.next()).value.split(' ')
  const printed = Buffer.from(encoded, 'base64').toString()
  const verdict = verdictOf(Number(code), printed)
  const said = printed.trim().split('\n').slice(0, 2).join(' ').slice(0, 200)
  process.stderr.write(`${[action].flat()[0]} | ${question} | ${verdict} | ${said}\n`)
  return verdict
}

async function resultsOf(name: string, tool: Tool): Promise<string[]> {
  const lines: string[] = []
  for (const [at, action] of tool.actions.entries()) {
    const [line = ''] = [action].flat()
    const own = parsed(line).options
    const responses = { done: [] as string[], rejected: [] as string[] }
    for (const [option, values] of parsed(tool.options).options) {
      const verdict = await request(tool, action, option)
      responses[verdict].push(option)
      const signs = own.has(option) ? ['!'] : []
      const isOfAll = option === 'bootstrap-server' || option === 'command-config'
      // Never use an invalid address, since the tool would connect to another cluster.
      if (verdict === 'done' && values.length > 0 && (at === 0 || !isOfAll))
        signs.push(...(option === 'bootstrap-server' ? '+' : '+=?'))
      for (const question of signs.map(sign => option + sign)) {
        if (tool.endless?.split(' ').includes(question) === true) continue
        responses[await request(tool, action, question)].push(question)
      }
    }
    for (const [verdict, questions] of Object.entries(responses))
      lines.push(`${name} | ${line} | ${verdict} | ${questions.join(' ')}`.trimEnd())
  }
  return lines
}

const file = join(import.meta.dirname, 'results.txt')
const stored = existsSync(file) ? readFileSync(file, 'utf8').split('\n') : []
const lines = [
  '# What the tools of Apache Kafka 4.4.0 do with each option beside each action. record.ts writes this file.',
  '# After an option: + given twice, = an empty value, ? a wrong value, ! left out.',
]
try {
  for (const [name, tool] of Object.entries(tools)) {
    const isSelected = wanted.length === 0 || wanted.includes(name)
    const kept = stored.filter(line => line.startsWith(`${name} |`))
    lines.push(...(isSelected ? await resultsOf(name, tool) : kept))
  }
  writeFileSync(file, `${lines.join('\n')}\n`)
} finally {
  java.stdin.end()
  await setting.stop()
  rmSync(directory, { recursive: true })
}
