/** Updates a clone under its running containers, with each installed version of Compose. */
import { spawnSync } from 'node:child_process'
import { join } from 'node:path'
import { allocatePorts } from '@trimaran/test-support/ports'
import { scratchDirectory } from '@trimaran/test-support/scratch'
import { expect, onTestFinished, test } from 'vitest'
import { buildTimeoutMs, hasDocker, repositoryRoot } from '../../support/docker.ts'
import { cliMain, measured, seconds } from '../../support/run.ts'
import { shellIn } from './user-shell.ts'

const scratch = scratchDirectory()
const name = 'trimaran-update'
const trimaran = `node '${cliMain}'`
const commit = 'git -c user.name=test -c user.email=test@example.com commit -qam test --allow-empty'
const programs = ['docker-compose', 'docker compose'].flatMap(compose => {
  const { status, stdout } = spawnSync(`${compose} version --short`, { shell: true })
  return status === 0 ? [{ compose, isVersion1: stdout.toString().startsWith('1.') }] : []
})

test.skipIf(!hasDocker).each(programs)(
  '$compose does not silently run an outdated image',
  { timeout: buildTimeoutMs },
  async ({ compose, isVersion1 }) => {
    await shellIn(scratch)(`git clone --quiet '${repositoryRoot}' '${compose}'`)
    const port = await allocatePorts()
    const ports = [1, 2, 3].map(
      id => `TRIMARAN_PORT_${id}=${port + id} TRIMARAN_CONSOLE_PORT_${id}=${port + 5 + id}`,
    )
    const shell = (line: string) =>
      shellIn(join(scratch, compose))(
        `export COMPOSE_PROJECT_NAME=${name} ${ports.join(' ')} && ${line}`,
      )
    const editComposeFile = (script: string) =>
      shell(`sed -i.bak '${script}' deploy/docker-compose.yml`)
    const outdatedNodes = () =>
      shell(`for id in 1 2 3; do
        docker exec ${name}-$id trimaran --version | grep -q "+$(git rev-parse HEAD | cut -c1-8)" || printf $id
      done`)

    // Other tests use the real image and container names.
    await editComposeFile(
      `s/image: .*/image: ${name}:1/; s/container_name: trimaran/container_name: ${name}/`,
    )
    onTestFinished(async () => {
      await shell(`${compose} down -v -t 1 && docker rmi --force --no-prune ${name}:1 ${name}:2`)
    }, buildTimeoutMs)
    await shell(`${compose} up -d && ${trimaran} topics create orders --replication-factor 3`)
    expect(await shell(`docker exec ${name}-1 cat /opt/trimaran/LICENSE`)).toContain('Apache')
    const startedMs = performance.now()
    await shell(`${compose} up -d`)
    measured(`${compose} up without changes: ${seconds(performance.now() - startedMs)}`)

    await shell(commit)
    expect(await shell(`${trimaran} topics list`)).toContain('The containers run commit')
    await shell(`${compose} up -d`)
    // Version 1 cannot rebuild within a release, so the warning remains.
    expect(await outdatedNodes()).toBe(isVersion1 ? '123' : '')
    expect((await shell(`${trimaran} topics list`)).includes('with --build')).toBe(isVersion1)

    // A release changes the tag.
    await editComposeFile(`s/${name}:1/${name}:2/`)
    await shell(`${commit} && ${compose} up -d`)
    expect(await outdatedNodes()).toBe('')
    const output = await shell(`${trimaran} topics list`)
    expect(output).toContain('orders')
    expect(output).not.toContain('with --build')
  },
)
