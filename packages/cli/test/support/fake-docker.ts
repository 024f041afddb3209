import { mkdirSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { startTrimaran, type Outcome } from '@trimaran/test-support/cli/local-cli'

export interface FakeContainer {
  readonly name: string
  readonly nodeId?: number
  readonly port?: number
  readonly project?: string
  /**
   * The compose working directory, relative to the compose file. Null if Compose did not start the
   * container.
   */
  readonly directory?: string | null
  readonly isOneOff?: boolean
  readonly labels?: Readonly<Record<string, string>>
}

/**
 * A fake `docker` that serves `ps` and `inspect` from a file, marks killed containers, and records
 * every call.
 */
const client = (home: string): string => `#!${process.execPath}
const fs = require('node:fs')
const args = process.argv.slice(2)
fs.appendFileSync('${home}/calls', args.join(' ') + '\\n')
const all = JSON.parse(fs.readFileSync('${home}/containers.json', 'utf8'))
const named = all.filter(each => args.includes(each.Id))
if (args[0] === 'ps') console.log(all.map(each => each.Id).join('\\n'))
else if (args[0] === 'inspect') console.log(JSON.stringify(named))
else if (args[0] === 'kill') {
  named[0].State.Running = false
  fs.writeFileSync('${home}/containers.json', JSON.stringify(all))
} else process.exit(1)
`

/** A directory with a compose file, whose PATH contains only a fake `docker`. */
export class FakeDocker {
  readonly directory: string
  readonly #home: string

  constructor(parent: string) {
    this.#home = mkdtempSync(join(parent, 'docker-'))
    this.directory = join(this.#home, 'shop')
    mkdirSync(join(this.directory, 'deploy'), { recursive: true })
    writeFileSync(join(this.directory, 'docker-compose.yml'), 'services:\n  trimaran-1:\n')
    writeFileSync(join(this.#home, 'calls'), '')
  }

  get calls(): string[] {
    return readFileSync(join(this.#home, 'calls'), 'utf8').split('\n').slice(0, -1)
  }

  has(containers: readonly FakeContainer[]): this {
    const inspections = containers.map(each => this.#inspectionOf(each))
    writeFileSync(join(this.#home, 'containers.json'), JSON.stringify(inspections))
    return this.#install(client(this.#home))
  }

  /** Makes every `docker` call run this JavaScript instead. */
  does(code: string): this {
    return this.#install(`#!${process.execPath}\n${code}\n`)
  }

  hasStandaloneCompose(): this {
    writeFileSync(join(this.#home, 'docker-compose'), '', { mode: 0o755 })
    return this
  }

  trimaran(
    line: string,
    environment: NodeJS.ProcessEnv = {},
    cwd = this.directory,
  ): Promise<Outcome> {
    return startTrimaran(line.split(' '), {
      cwd,
      environment: { PATH: this.#home, ...environment },
    }).ended
  }

  #install(program: string): this {
    writeFileSync(join(this.#home, 'docker'), program, { mode: 0o755 })
    return this
  }

  #inspectionOf(container: FakeContainer): object {
    const { name, nodeId = 1, port = 1, project = 'shop', directory = '.', isOneOff } = container
    const ofCompose = directory !== null && {
      'com.docker.compose.project': project,
      'com.docker.compose.project.working_dir': join(this.directory, directory),
      'com.docker.compose.oneoff': isOneOff === true ? 'True' : 'False',
    }
    return {
      Id: `id-of-${name}`,
      Name: `/${name}`,
      State: { Running: true, Paused: false, Pid: 4711 },
      Config: {
        Labels: { 'trimaran.node.id': String(nodeId), ...ofCompose, ...container.labels },
        Env: [],
      },
      HostConfig: {
        NetworkMode: 'net',
        PortBindings: { '9092/tcp': [{ HostPort: String(port) }] },
      },
      NetworkSettings: { Networks: { net: {} } },
    }
  }
}
