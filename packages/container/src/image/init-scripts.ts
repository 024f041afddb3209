/** Runs the user's startup scripts, as the Wurstmeister and Bitnami Kafka images do. */
import { spawnSync } from 'node:child_process'
import { existsSync, readdirSync } from 'node:fs'
import { join } from 'node:path'
import { CliError } from '@trimaran/common/tool'
import type { EnvironmentVariables } from './environment.ts'

/** Wurstmeister's image runs this command before each start. It may change files. */
export function runCustomScript(variables: EnvironmentVariables): void {
  const command = variables['CUSTOM_INIT_SCRIPT'] ?? ''
  if (command !== '') runShell('CUSTOM_INIT_SCRIPT', ['-c', command], variables)
}

/** Bitnami's image runs these scripts once for each volume. */
export function runInitScripts(
  variables: EnvironmentVariables,
  dataDirectory: string,
  scripts = '/docker-entrypoint-initdb.d',
): void {
  if (!existsSync(scripts) || existsSync(join(dataDirectory, 'meta.properties'))) return
  const files = readdirSync(scripts).filter(name => name.endsWith('.sh'))
  for (const name of files.toSorted()) runShell(name, [join(scripts, name)], variables)
}

function runShell(name: string, args: readonly string[], variables: EnvironmentVariables): void {
  const { status } = spawnSync('bash', ['--norc', ...args], {
    env: variables,
    stdio: ['ignore', 'inherit', 'inherit'],
  })
  if (status !== 0)
    throw new CliError(`${name} exited with code ${status}, so the node was not started`)
}
