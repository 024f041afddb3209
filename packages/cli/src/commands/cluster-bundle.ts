import { spawnSync } from 'node:child_process'
import { cpSync, existsSync, mkdirSync, mkdtempSync, writeFileSync } from 'node:fs'
import { arch, cpus, platform, release, tmpdir, totalmem } from 'node:os'
import { basename, dirname, join, resolve } from 'node:path'
import { settingsInFile } from '@trimaran/local-cluster/processes/node-config'
import { readLogTail } from '@trimaran/local-cluster/processes/node-log'
import { endpointOf, fetchText } from '@trimaran/local-cluster/processes/node-status'
import { redactSettings } from '@trimaran/local-cluster/processes/settings'
import { type LocalNode, nodeDirectory } from '@trimaran/local-cluster/processes/state'
import { CliError } from '@trimaran/common/tool'
import { placementFileName } from '@trimaran/log'
import { journalDirectoryName } from '@trimaran/server/journal/read-files'
import { requireLocalNodes } from '../find-cluster.ts'
import { printJson, printLine, printWarning } from '@trimaran/terminal/output'
import { removePathSync } from '@trimaran/runtime/platform/busy-files'
import { writePrivateFile } from '@trimaran/runtime/platform/private-files'
import type { ClusterCommandOptions } from '../program/options.ts'

const responseTimeoutMs = 3_000
/**
 * The size of the log tail to include: hours of output for a healthy node, minutes for a failing
 * one.
 */
const logBytesMax = 8 * 1024 * 1024

/**
 * Collects diagnostics for a bug report: each node's log, settings, status, metrics, event journal
 * and replica placement file. The bundle contains no topic records and no secrets.
 */
export async function bundle(
  file = 'trimaran-bundle.tar.gz',
  options: ClusterCommandOptions,
): Promise<void> {
  const { directory: dir, state } = await requireLocalNodes(
    options.dir,
    compose =>
      `For a bug report, collect the output of ${compose} logs and trimaran cluster status --json.`,
  )
  const directory = mkdtempSync(join(tmpdir(), 'trimaran-bundle-'))
  try {
    const { clusterId, nodes } = state
    const settings = await redactSettings(state.settings)
    writeJson(join(directory, 'cluster.json'), {
      clusterId,
      settings,
      nodes: await redactNodes(nodes),
    })
    writeJson(join(directory, 'machine.json'), {
      node: process.version,
      system: `${platform()} ${release()} ${arch()}`,
      processors: cpus().length,
      memoryBytes: totalmem(),
    })
    for (const node of nodes) await collectNodeFiles(dir, directory, node)
    // The logs name topics, groups and users. tar keeps the permissions of an existing file.
    createPrivateFile(file)
    // GNU tar, as in Git Bash, would take a drive letter in the archive's name for a remote host.
    const tar = spawnSync('tar', ['-czf', `./${basename(file)}`, '-C', directory, '.'], {
      cwd: dirname(resolve(file)),
      encoding: 'utf8',
    })
    if (tar.status !== 0) {
      throw new CliError(`${file} cannot be written: ${tar.error?.message ?? tar.stderr}`)
    }
  } finally {
    removePathSync(directory, { recursive: true, force: true })
  }
  if (options.json === true) printJson({ file: resolve(file) })
  else
    printLine(
      `Wrote ${file} with each node's logs, journal, status, metrics and settings. It contains no records or secrets.`,
    )
}

function createPrivateFile(file: string): void {
  try {
    writePrivateFile(file, '')
  } catch (error) {
    throw new CliError(`${file} cannot be written: ${(error as Error).message}`)
  }
}

const redactNodes = (nodes: readonly LocalNode[]): Promise<unknown[]> =>
  Promise.all(nodes.map(async node => ({ ...node, settings: await redactSettings(node.settings) })))

async function collectNodeFiles(
  cluster: string,
  directory: string,
  node: LocalNode,
): Promise<void> {
  const nodeOutput = join(directory, `node-${node.id}`)
  mkdirSync(nodeOutput)
  writeFileSync(join(nodeOutput, 'node.log'), readLogTail(cluster, node.id, logBytesMax))
  const settings = await settingsInFile(cluster, node.id)
  writeJson(join(nodeOutput, 'settings.json'), await redactSettings(Object.fromEntries(settings)))
  const data =
    settings.get('log.dirs')?.split(',')[0] ?? join(nodeDirectory(cluster, node.id), 'data')
  copyJournal(join(data, journalDirectoryName), join(nodeOutput, journalDirectoryName))
  const placementFile = join(data, placementFileName)
  if (existsSync(placementFile)) cpSync(placementFile, join(nodeOutput, placementFileName))
  for (const [path, name] of [
    ['/status', 'status.json'],
    ['/metrics', 'metrics.txt'],
  ] as const) {
    const text = await fetchText(endpointOf(cluster, node), path, responseTimeoutMs)
    writeFileSync(join(nodeOutput, name), text ?? 'The node did not respond.\n')
  }
}

/**
 * A running node may delete its oldest journal file during the copy. The bundle is still useful
 * without it.
 */
function copyJournal(from: string, to: string): void {
  try {
    if (existsSync(from)) cpSync(from, to, { recursive: true })
  } catch (error) {
    printWarning(
      `The journal in ${from} could not be copied completely: ${(error as Error).message}`,
    )
  }
}

const writeJson = (file: string, value: unknown): void =>
  writeFileSync(file, `${JSON.stringify(value, null, 2)}\n`)
