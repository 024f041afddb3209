/** Decides which cluster a client asks: that of an option, of a variable, of the current context, or the one that runs here. */
import { composeDirectory } from '@trimaran/cluster/containers/compose-file'
import { runningBootstrapOf } from '@trimaran/cluster/processes/local-bootstrap'
import { UsageError } from '@trimaran/common/tool'
import { readContexts, usableContext } from './context-file.ts'
import type { Discovery, TypedOptions } from './verb.ts'

export const bootstrapVariable = 'TRIMARAN_BOOTSTRAP_SERVER'
export const contextVariable = 'TRIMARAN_CONTEXT'
export const clusterVariable = 'TRIMARAN_CLUSTER_DIR'

/** A client can do without Docker's answer, so it does not wait long for it. */
const dockerTimeoutMs = 3000

/**
 * Returns null if `--bootstrap-server` has the right value already, which may be that of its variable or its default.
 * With `hasFiles`, the verb needs `--dir` for the files of a cluster too, so that option may stand beside another.
 */
export async function chooseBrokers(
  typed: TypedOptions,
  hasFiles = false,
): Promise<Discovery<string> | null> {
  const { bootstrapServer, context, dir } = typed as Readonly<Record<string, string | undefined>>
  const named = [bootstrapServer, context, hasFiles ? undefined : dir]
  if (named.filter(each => each !== undefined).length > 1)
    throw new UsageError('--bootstrap-server, --context and --dir each name a cluster; give one.')
  if (bootstrapServer !== undefined) return null
  if (context !== undefined)
    return { value: usableContext(readContexts(), context).bootstrapServer, source: 'cli' }
  if (dir === undefined) return unnamedBrokers()
  // These verbs were released with the variable counting before `--dir`.
  if (hasFiles && process.env[bootstrapVariable] !== undefined)
    return { source: 'default', warning: `${bootstrapVariable} names the brokers, not --dir.` }
  const value = runningBootstrapOf(dir)
  if (value !== null) return { value, source: hasFiles ? 'default' : 'cli' }
  const problem = `No node of a cluster in ${dir} runs`
  if (!hasFiles) throw new UsageError(`${problem}. Start it with: trimaran cluster up --dir ${dir}`)
  return { source: 'default', ...(await unnamedBrokers()), warning: `${problem}.` }
}

async function unnamedBrokers(): Promise<Discovery<string> | null> {
  const { env } = process
  if (env[bootstrapVariable] !== undefined) return null
  const ofShell = env[contextVariable] ?? ''
  if (ofShell !== '')
    return { value: usableContext(readContexts(), ofShell).bootstrapServer, source: 'default' }
  if (env[clusterVariable] !== undefined) return null
  const file = readContexts()
  const runsHere = runningBootstrapOf() !== null
  const compose = runsHere ? null : composeDirectory()
  if (typeof file.current === 'string') {
    const value = usableContext(file, file.current).bootstrapServer
    if (!runsHere && compose === null) return { value, source: 'default' }
    const warning = `This asks the context "${file.current}", not the cluster of this directory. To end that: trimaran contexts use --none`
    return { value, source: 'default', warning }
  }
  if (compose === null) return null
  const { findBootstrapServers } = await import('@trimaran/cluster/containers/compose-project')
  const value = await findBootstrapServers(compose, dockerTimeoutMs)
  return value === null ? null : { value, source: 'default' }
}
