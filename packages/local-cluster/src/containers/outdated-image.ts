import { execFile } from 'node:child_process'
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { composeProgram } from './compose-file.ts'
import { docker, DockerError } from './docker.ts'

const commitFile = '/opt/trimaran/generated/commit.txt'

const checkedOutCommit = (cwd: string, timeout: number): Promise<string> =>
  new Promise(resolve => {
    execFile('git', ['--git-dir=.git', 'rev-parse', 'HEAD'], { cwd, timeout }, (error, stdout) =>
      resolve(error === null ? stdout.trim() : ''),
    )
  })

/**
 * Returns a warning if `directory` is a clone of Trimaran and a running container was built from
 * another commit. That happens after a `git pull` until the next `up`, and even then with
 * docker-compose 1, which builds only missing images. An unknown commit causes no warning.
 */
export async function outdatedImageWarning(
  directory: string,
  containerId: string,
  timeoutMs: number,
): Promise<string | null> {
  if (!existsSync(join(directory, 'packages/trimaran/package.json'))) return null
  const [checkedOut, built] = await Promise.all([
    checkedOutCommit(directory, timeoutMs),
    docker(['exec', containerId, 'cat', commitFile], timeoutMs).catch((error: unknown) => {
      if (!(error instanceof DockerError)) throw error
      // Images before 0.5.0 lack the file. Otherwise the container has stopped, or Docker is slow.
      return error.message.includes(commitFile) ? null : ''
    }),
  ])
  if (checkedOut === '' || built === '' || built === checkedOut) return null
  const running = built === null ? 'an earlier release' : `commit ${built.slice(0, 8)}`
  return `The containers run ${running}, but this clone is at ${checkedOut.slice(0, 8)}. To update them, repeat ${composeProgram().join(' ')} up with --build.`
}
