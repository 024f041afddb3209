/** Runs `trimaran test` on one version of a framework, and shows its output. */
import { frameworks } from './frameworks.ts'
import { runFramework } from './run-framework.ts'

const [name, version, ...options] = process.argv.slice(2)
const framework = frameworks.find(candidate => candidate.name === name)
if (framework === undefined || version === undefined) {
  const names = frameworks.map(candidate => `  ${candidate.name}\n`).join('')
  process.stderr.write(`usage: main.ts FRAMEWORK VERSION [OPTION…]\nframeworks:\n${names}`)
  process.exit(2)
}
const { code } = await runFramework(framework, version, options, process.stdout)
process.exitCode = code ?? 1
