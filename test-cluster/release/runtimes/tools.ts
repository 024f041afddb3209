/**
 * Installs runtimes and clients into the user's cache, and the package into a temporary project.
 */
import { cpSync, existsSync, globSync, mkdirSync, mkdtempSync, writeFileSync } from 'node:fs'
import { homedir, tmpdir } from 'node:os'
import { join } from 'node:path'
import { isolatedEnvironment, runOk } from '../../support/run.ts'

export const root = join(import.meta.dirname, '../../..')
export const installTimeoutMs = 600_000
const cache = join(process.env['XDG_CACHE_HOME'] ?? join(homedir(), '.cache'), 'trimaran/runtimes')

const npm = (cwd: string, args: string[], env = {}) =>
  runOk('npm', args, { cwd, env: isolatedEnvironment(env), timeoutMs: installTimeoutMs })

/** Installs an npm package unless it is cached, and returns the node_modules directory. */
export async function installTool(spec: string, env = {}, cacheKey = spec): Promise<string> {
  const directory = join(cache, cacheKey.replaceAll('/', '+'))
  const marker = join(directory, 'installed')
  if (!existsSync(marker)) {
    mkdirSync(directory, { recursive: true })
    writeFileSync(join(directory, 'package.json'), '{}')
    await npm(directory, ['install', spec], env)
    writeFileSync(marker, '')
  }
  return join(directory, 'node_modules')
}

/**
 * Builds Confluent's binding for this Node, against the librdkafka that is installed at `prefix`.
 */
export async function installConfluent(prefix: string): Promise<string> {
  // The npm package of Node includes the headers, which node-gyp would otherwise download.
  const node = await installTool(`node@${process.versions.node}`)
  const [nodeDirectory] = globSync(join(node, `node/node_modules/node-*${process.arch}`))
  const spec = '@confluentinc/kafka-javascript@1.11.1'
  const env = {
    npm_config_build_from_source: 'true',
    npm_config_nodedir: nodeDirectory,
    BUILD_LIBRDKAFKA: '0',
    CXXFLAGS: `-O0 -I${prefix}/include/librdkafka`,
    LDFLAGS: `-L${prefix}/lib -Wl,-rpath,${prefix}/lib`,
  }
  return installTool(spec, env, `${spec}-abi${process.versions.modules}`)
}

/** Returns a new directory with the programs of project/. The caller removes it. */
export function createProject(): string {
  const directory = mkdtempSync(join(tmpdir(), 'trimaran-runtimes-'))
  cpSync(join(import.meta.dirname, 'project'), directory, { recursive: true })
  writeFileSync(join(directory, 'package.json'), '{}')
  return directory
}

/** Builds and installs the package of the working tree, and returns the path of its tarball. */
export async function installPackage(project: string): Promise<string> {
  const { stdout } = await npm(root, ['pack', '--silent', '--pack-destination', project])
  const tarball = join(project, stdout.trim().split('\n').at(-1))
  await npm(project, ['install', '--no-audit', tarball])
  return tarball
}
