/** Builds the arguments and the environment of a command. */
import { resolve } from 'node:path'
import { isWindows } from '@trimaran/runtime/platform/system'
import type { Invocation } from './reaper-protocol.ts'
import { testEnvironment } from '../../support/test-environment.ts'
import type { Command } from './types.ts'

export function buildInvocation(
  { command, env = {}, cwd = '.' }: Command,
  brokers: readonly string[],
): Invocation {
  const servers = brokers.join(',')
  // `${brokers}` is a variable of the shell.
  const expand = (text: string): string => text.replaceAll(/(?<!\$)\{brokers\}/g, () => servers)
  const entries = [
    // Python buffers output to a pipe, and SIGKILL would discard it.
    ['PYTHONUNBUFFERED', '1'],
    ...Object.entries(inheritedEnvironment(testEnvironment.process.env)),
    ['KAFKA_BROKERS', servers],
    ['KAFKA_BOOTSTRAP_SERVERS', servers],
    ...Object.entries(env).map(
      ([name, value]) => [name, value === undefined ? value : expand(String(value))] as const,
    ),
  ] as const
  // On Windows, `PATH` must replace `Path`.
  const byName = new Map(entries.map(each => [isWindows() ? each[0].toUpperCase() : each[0], each]))
  return {
    command: typeof command === 'string' ? expand(command) : command.map(expand),
    env: Object.fromEntries(byName.values()),
    cwd: resolve(cwd),
  }
}

const runnerVariable = /^(VITEST(_.*)?|JEST_WORKER_ID|NODE_TEST_.*|TRIMARAN_TEST_HOST(_.*)?)$/
/** vitest mirrors `import.meta.env` in variables whose names applications use too. */
const vitestDefault = /^(NODE_ENV=test|MODE=test|TEST=true|BASE_URL=\/|(DEV|PROD|SSR)=1?)$/
const inspectorFlag = /(^|\s)--inspect(-brk|-wait)?(=\S*)?(?=\s|$)/g

/**
 * Removes what the test runner has added, so that the application behaves as it does when started
 * from a shell. With NODE_ENV=test, kafkajs changes its retries, and many servers do not listen.
 * NODE_OPTIONS stays, because Yarn Plug'n'Play needs it, but without the debugger flags.
 */
export function inheritedEnvironment(env: NodeJS.ProcessEnv): NodeJS.ProcessEnv {
  const isFromRunner = (name: string, value = ''): boolean =>
    runnerVariable.test(name) ||
    ('VITEST' in env && vitestDefault.test(`${name}=${value}`)) ||
    ('JEST_WORKER_ID' in env && name === 'NODE_ENV' && value === 'test')
  const inherited = Object.fromEntries(Object.entries(env).filter(each => !isFromRunner(...each)))
  inherited['NODE_OPTIONS'] &&= inherited['NODE_OPTIONS'].replaceAll(inspectorFlag, '')
  return inherited
}
