/** How a user of each language installs its fixture, as the manual says, and runs tests. */
import { homedir } from 'node:os'
import { join } from 'node:path'
import { hasJava } from '../../../support/java.ts'
import { installed } from '../../../support/run.ts'

type Command = readonly [string, ...string[]]

export interface Language {
  readonly name: string
  readonly isInstalled: boolean
  /** `repository` is the path of a git repository that has the fixtures. */
  environment?(repository: string): Record<string, string>
  install(repository: string): readonly Command[]
  readonly runExample: Command
  /** Runs the tests of this folder that have these capitalized names. */
  runTests(names: readonly string[]): Command
  countPassed(output: string): number
  /** Its first group is the name of a failed test. */
  readonly failure: RegExp
}

const hint = 'its fixture is not tested'
const count = (output: string, pattern: RegExp): number => output.match(pattern)?.length ?? 0

const pytest: Command = ['.venv/bin/pytest', '--verbose', '--tb=short', '-W', 'error']
const python: Language = {
  name: 'python',
  isInstalled: installed('python3.15', ['-m', 'venv', '--help'], hint),
  install(repository) {
    const plugin = `git+file://${repository}#subdirectory=fixtures/python`
    return [
      ['python3.15', '-m', 'venv', '.venv'],
      ['.venv/bin/pip', 'install', '--quiet', '--no-compile', '-r', 'requirements.txt', plugin],
    ]
  },
  runExample: [...pytest, 'test_orders.py'],
  runTests: names => [
    ...pytest,
    ...names.map(name => `test_fixture.py::test_${name.toLowerCase()}`),
  ],
  countPassed: output => count(output, / PASSED /g),
  // An error in the teardown of a test that has passed does not match.
  failure: /(?:^_+|ERROR at setup of) test_(\w+) _/gm,
}

const goTest: Command = ['go', 'test', '-v', '-count=1']
const go: Language = {
  name: 'go',
  isInstalled: installed('go', ['version'], hint),
  // Go downloads modules only from hosts, so git maps a reserved name to the local repository.
  environment: repository => ({
    GOPRIVATE: 'example.test',
    GIT_ALLOW_PROTOCOL: 'https:file',
    GIT_CONFIG_COUNT: '1',
    GIT_CONFIG_KEY_0: `url.file://${repository}.insteadOf`,
    GIT_CONFIG_VALUE_0: 'https://example.test/trimaran',
  }),
  install: () => [
    ['go', 'mod', 'edit', '-droprequire', 'trimaran'],
    ['go', 'mod', 'edit', '-replace', 'trimaran=example.test/trimaran.git/fixtures/go@main'],
    ['go', 'mod', 'tidy'],
  ],
  runExample: [...goTest, '-run', 'TestOrder'],
  runTests: names => [...goTest, '-run', `^Test(${names.join('|')})$`],
  // The example has a test that consists of two subtests.
  countPassed: output => count(output, /--- PASS: (?!TestOrderIsStoredOnce )/g),
  failure: /--- FAIL: Test(\w+)/g,
}

/** Maven installs into the project's own repository, and only reads the user's. */
const maven: Command = [
  'mvn',
  '--batch-mode',
  '-Dmaven.repo.local=.m2',
  `-Dmaven.repo.local.tail=${join(homedir(), '.m2/repository')}`,
]
const java: Language = {
  name: 'java',
  isInstalled: hasJava(),
  environment: () => ({ MAVEN_OPTS: `-XX:TieredStopAtLevel=1 ${process.env['MAVEN_OPTS'] ?? ''}` }),
  install: repository => [
    ['git', 'clone', repository, 'trimaran'],
    [...maven, '-f', 'trimaran/fixtures/java', 'install'],
  ],
  runExample: [...maven, 'test', '-Dtest=OrdersTest'],
  runTests: names => [
    ...maven,
    'test',
    `-Dtest=FixtureTest#${names.map(name => `test${name}`).join('+')}`,
  ],
  countPassed(output) {
    const summary = /Tests run: (\d+), Failures: (\d+), Errors: (\d+), Skipped: (\d+)$/m
    const [all = 0, ...others] = summary.exec(output)?.slice(1).map(Number) ?? []
    return others.reduce((rest, each) => rest - each, all)
  },
  failure: /FixtureTest\.test(\w+)\(.*<<< (?:FAILURE|ERROR)/g,
}

export const languages = [python, go, java]
