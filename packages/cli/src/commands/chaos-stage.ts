import { mkdtempSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { withClient } from '@trimaran/client'
import { deleteTopics } from '@trimaran/client/delete-topics'
import { stopNodes } from '@trimaran/cluster/processes/processes'
import { requireState } from '@trimaran/cluster/processes/state'
import { count, UsageError, parseOverrides } from '@trimaran/common/tool'
import { ProcessCluster } from '@trimaran/cluster/processes/process-cluster'
import { newCluster, startNodes } from '@trimaran/cluster/processes/startup'
import { isFault, meansOf } from '@trimaran/chaos/faults'
import { cleaningSettings } from '@trimaran/chaos/load/topics'
import { transactionSettings } from '@trimaran/chaos/load/transaction-writer'
import { LinkNetwork } from '@trimaran/chaos/network/link-network'
import type { Scenario } from '@trimaran/chaos/scenarios/scenario'
import { HookTarget, commandsOfFile, type Hooks } from '@trimaran/chaos/targets/hook-target'
import { LocalTarget } from '@trimaran/chaos/targets/local-target'
import type { Target } from '@trimaran/chaos/targets/target'
import { dim } from '../output.ts'

export interface StageOptions {
  readonly nodes: number
  readonly port: number
  readonly override: readonly string[]
  readonly transactions?: boolean
  readonly dir?: string
  readonly bootstrapServer?: string
  readonly hooks?: string
  readonly killCommand?: string
  readonly healCommand?: string
}

/** The cluster that a run injects faults into, and what to do with it afterwards. */
export interface Stage {
  readonly bootstrapServers: string
  readonly target: (topics: readonly string[]) => Promise<Target>
  /** Deletes what the run wrote if every promise was kept. Otherwise it is evidence, and the lines say where it is. */
  readonly leave: (kept: boolean, topics: readonly string[]) => Promise<readonly string[]>
}

type Say = (line: string) => void

export function stageOf(
  options: StageOptions,
  scenario: Scenario,
  say: Say,
): Promise<Stage> | Stage {
  const { dir, bootstrapServer, hooks, killCommand, healCommand, override } = options
  if (bootstrapServer === undefined && (hooks ?? killCommand ?? healCommand) !== undefined) {
    throw new UsageError(
      '--hooks, --kill-command and --heal-command are for the cluster of a --bootstrap-server.',
    )
  }
  if (dir !== undefined && bootstrapServer !== undefined) {
    throw new UsageError('--dir and --bootstrap-server are two clusters; give one.')
  }
  if (override.length > 0 && (dir ?? bootstrapServer) !== undefined) {
    throw new UsageError(
      '--override is for the nodes of a temporary cluster; --dir and -b have theirs.',
    )
  }
  if (dir !== undefined) return localStage(new ProcessCluster(dir, requireState(dir)), null)
  if (bootstrapServer === undefined) return temporaryStage(options, scenario, say)
  return hookStage(bootstrapServer, options)
}

function hookStage(
  bootstrapServers: string,
  { hooks, killCommand, healCommand }: StageOptions,
): Stage {
  if ((killCommand === undefined) !== (healCommand === undefined)) {
    throw new UsageError('--kill-command and --heal-command are given together.')
  }
  if (hooks === undefined && killCommand === undefined) {
    throw new UsageError(
      'A cluster behind --bootstrap-server needs --hooks, or --kill-command and --heal-command, as in "docker kill broker-{}".',
    )
  }
  let target: HookTarget | null = null
  return {
    bootstrapServers,
    target: async topics => {
      const ofFile: Hooks['commands'] = hooks === undefined ? {} : await commandsOfFile(hooks)
      const ofOptions: Hooks['commands'] =
        killCommand === undefined || healCommand === undefined
          ? {}
          : { kill: killCommand, start: healCommand }
      return (target = await HookTarget.open(
        { bootstrapServers, commands: { ...ofFile, ...ofOptions } },
        topics,
      ))
    },
    leave: async (kept, topics) => {
      await target?.close()
      return leaveTopics(bootstrapServers, kept, topics)
    },
  }
}

/** Starts a cluster for one run. Nothing of it outlives this process, unless its data are evidence. */
async function temporaryStage(options: StageOptions, scenario: Scenario, say: Say): Promise<Stage> {
  const means = [...scenario.needs, ...(scenario.wants ?? [])].filter(isFault).map(meansOf)
  const settings = [
    ...Object.entries(means.includes('route') ? { 'test.faults': 'true' } : {}),
    ...Object.entries(scenario.compacts === true ? cleaningSettings : {}),
    ...Object.entries(options.transactions === true ? transactionSettings : {}),
    ...Object.entries(scenario.settings ?? {}),
    ...parseOverrides(options.override),
  ]
  const state = newCluster(options.nodes, options.port)
  const directory = mkdtempSync(join(tmpdir(), 'trimaran-chaos-'))
  const cluster = new ProcessCluster(directory, state)
  cluster.killOnExit()
  let network: LinkNetwork | null = null
  const stop = async (keepsFiles: boolean): Promise<void> => {
    await stopNodes(directory, cluster.nodeIds)
    network?.close()
    cluster.destroy({ keepsFiles })
  }
  try {
    if (means.includes('proxy')) network = await LinkNetwork.open(state)
    await startNodes(
      directory,
      state,
      state.nodes,
      node => new Map([...(network?.settingsOf(node) ?? []), ...settings]),
    )
  } catch (error) {
    await stop(false)
    throw error
  }
  const stage = localStage(cluster, network)
  say(dim(`${count(options.nodes, 'node')} up at ${stage.bootstrapServers}, data in ${directory}`))
  return {
    ...stage,
    leave: async kept => {
      await stop(!kept)
      return kept ? [] : [dim(`The nodes' data and logs are in ${directory}.`)]
    },
  }
}

function localStage(cluster: ProcessCluster, network: LinkNetwork | null): Stage {
  // A second Ctrl-C ends this process at once. No node may stay paused then.
  process.once('exit', () => cluster.signalAll('SIGCONT'))
  const bootstrapServers =
    network === null
      ? cluster.bootstrapServers
      : cluster.nodeIds.map(id => network.clientAddress(id)).join(',')
  return {
    bootstrapServers,
    target: async topics => new LocalTarget(cluster, topics, network),
    leave: (kept, topics) => leaveTopics(bootstrapServers, kept, topics),
  }
}

async function leaveTopics(
  bootstrapServer: string,
  kept: boolean,
  names: readonly string[],
): Promise<readonly string[]> {
  if (!kept) {
    const where = names.length === 1 ? 'the topic' : 'the topics'
    return [dim(`What was written is in ${where} ${names.join(', ')}, if the run came to make it.`)]
  }
  await withClient({ bootstrapServer }, client => deleteTopics(client, names))
  return []
}
