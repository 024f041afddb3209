import { spawnSync } from 'node:child_process'

/**
 * Runs npm and returns its exit code. On Windows npm is a batch file, which only a shell can start.
 * Arguments are not quoted there, so pass paths in `env`, as `npm_config_*` variables.
 */
export function runNpm(args: readonly string[], cwd: string, env: NodeJS.ProcessEnv = {}): number {
  const options = { cwd, env: { ...process.env, ...env }, stdio: 'inherit' } as const
  const { status, error } =
    process.platform === 'win32'
      ? spawnSync(`npm ${args.join(' ')}`, { ...options, shell: true })
      : spawnSync('npm', args, options)
  if (error !== undefined) throw new Error(`cannot run npm: ${error.message}`)
  return status ?? 1
}
