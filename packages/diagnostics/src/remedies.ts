/** Suggested fixes, with commands that match how the cluster was started. */
import type { NodeId } from '@trimaran/common'
import { printableShellQuote } from '@trimaran/common/printable'
import {
  type BrokenLink,
  findBrokenLinks,
  findBrokenLinksOf,
  findPartialLinkFaults,
  groupByTarget,
  reportedLinks,
} from './broken-links.ts'
import { formatNodeList, formatPeer, pluralize, sortedUnique } from './format.ts'
import { diskName, diskOf, type NodeDisk, type OfflineLogDir } from './disk-names.ts'
import type { HistoryEvent } from './history/event-history.ts'
import {
  findLinkRejection,
  activeConditions,
  isOlderRelease,
  isRejection,
  isWrongAddress,
  type ClusterState,
} from './cluster-state.ts'

export interface Remedy {
  readonly text: string
  readonly command: string | null
}

/** How suggested commands should address the cluster. */
export interface RemedyContext {
  /**
   * `cluster up` covers every cluster that `trimaran cluster` can find, including the bundled
   * compose file.
   */
  readonly startedBy?: 'cluster up' | 'container' | 'unknown' | undefined
  /** The `--dir` of `trimaran cluster`, if it needs one. */
  readonly directory?: string | undefined
  /** The arguments that select the cluster in a client command, such as `-b` and an address. */
  readonly connectionArgs?: readonly string[] | undefined
  /** The Compose program, and the options that select the project. A console cannot know them. */
  readonly composeArgs?: readonly string[] | undefined
}

/** One config change can cover thousands of topics. */
const revertCommandsMax = 10

const linkSettingsText = 'cluster id, node.link.secret, certificates and credentials'

const formatCommand = (words: readonly (string | number)[]): string =>
  words.map(word => printableShellQuote(String(word))).join(' ')

/** Names the other Compose program if it is unknown which one is installed. */
export const withComposeHint = (remedy: Remedy, { composeArgs }: RemedyContext): Remedy =>
  composeArgs === undefined && remedy.command?.startsWith('docker compose ') === true
    ? { ...remedy, text: `${remedy.text} Without the Compose plugin, use docker-compose.` }
    : remedy

export class Remedies {
  readonly #cluster: ClusterState
  readonly #context: RemedyContext

  constructor(cluster: ClusterState, context: RemedyContext) {
    this.#cluster = cluster
    this.#context = context
  }

  /** Builds a client command. A name that starts with a dash is placed after `--`. */
  clientCommand(
    subcommand: string,
    name: string | null,
    ...options: readonly (string | number)[]
  ): string {
    const words = [...options, ...(this.#context.connectionArgs ?? [])]
    const rest =
      name === null ? words : name.startsWith('-') ? [...words, '--', name] : [name, ...words]
    return formatCommand(['trimaran', ...subcommand.split(' '), ...rest])
  }

  /**
   * Builds a command that needs the cluster's files. Null unless `cluster up` started the cluster.
   */
  localCommand(...words: readonly (string | number)[]): string | null {
    const { startedBy, directory } = this.#context
    if (startedBy !== 'cluster up') return null
    return formatCommand([
      'trimaran',
      ...words,
      ...(directory === undefined ? [] : ['--dir', directory]),
    ])
  }

  restoreStrays(...options: readonly string[]): string {
    return (
      this.localCommand('strays', 'restore', ...options) ??
      this.clientCommand('strays restore', 'DATA_DIRECTORY', ...options)
    )
  }

  #nodeCommand(subcommand: 'restart' | 'resume' | 'logs', node: NodeId): string | null {
    if (this.#context.startedBy !== 'container')
      return this.localCommand('cluster', subcommand, node)
    // In a compose file, a node's host name is its service name.
    const host = this.#cluster.snapshot?.nodes.find(({ id }) => id === node)?.host ?? ''
    if (!/^[a-z][\w-]*$/i.test(host) || host === 'localhost') return null
    return formatCommand([
      ...(this.#context.composeArgs ?? ['docker', 'compose']),
      subcommand === 'resume' ? 'unpause' : subcommand,
      host,
    ])
  }

  /**
   * Returns the steps that bring a node back. A stopped cluster is started as a whole, so it gets
   * only the preparatory steps.
   */
  forDownNode(node: NodeId): Remedy[] {
    const rejection = findLinkRejection(this.#cluster, node)
    if (rejection !== null) return [this.#forRejectedLinks(node, rejection.reason)]
    const linkRemedies = this.forBrokenLinks(findBrokenLinksOf(this.#cluster, node))
    const { history, snapshot } = this.#cluster
    const nodeOutage = history.find(
      activeConditions(history, 'nodeDown').find(each => each.node === node)?.event.id ?? null,
    )
    const failureMode = nodeOutage?.kind === 'node.away' ? nodeOutage.facts.how : null
    const cause = history.find(nodeOutage?.cause ?? null)
    const preparation = [
      ...(cause === undefined ? [] : this.forCause(cause)),
      ...(failureMode === 'died'
        ? [
            {
              text: `Fix the error reported by node ${node}. Its log has the details.`,
              command: this.#nodeCommand('logs', node),
            },
          ]
        : []),
    ]
    if (failureMode === 'cutOff') {
      const peer = nodeOutage?.kind === 'node.away' ? nodeOutage.facts.lostPeer : undefined
      const peers = peer === undefined ? 'the other nodes' : `node ${peer}`
      const text = `Repair the network between node ${node} and ${peers}. It then rejoins automatically.`
      return [{ text, command: null }, ...linkRemedies]
    }
    if (linkRemedies.length > 0) return linkRemedies
    if (snapshot === null) return preparation
    if (failureMode === 'paused' || history.paused.includes(node))
      return [{ text: `Resume node ${node}.`, command: this.#nodeCommand('resume', node) }]
    if (
      failureMode !== 'silent' &&
      snapshot.nodes.some(({ id, isResponsive }) => id === node && isResponsive === true)
    )
      return [
        {
          text: `Node ${node} is running but not ready yet. If this persists, check its log.`,
          command: this.#nodeCommand('logs', node),
        },
      ]
    const hasUnknownCause = failureMode === 'disconnected' || failureMode === 'silent'
    const faults =
      nodeOutage && hasUnknownCause && preparation.length === 0
        ? findPartialLinkFaults(this.#cluster, node, nodeOutage.time)
        : []
    if (faults.length > 0) return this.forBrokenLinks(faults)
    const text =
      failureMode === 'silent'
        ? `Check the machine and network of node ${node}. If its process hangs, restart it.`
        : `${preparation.length === 0 ? 'Start' : 'Then start'} node ${node}.`
    const address = reportedLinks(this.#cluster).find(({ to }) => to === node)?.address
    const mayBeRunning =
      failureMode === 'disconnected' ||
      ((failureMode === 'silent' || failureMode === null) && address)
    // The nodes of a local cluster have no network between them.
    const alternative =
      mayBeRunning && this.#context.startedBy !== 'cluster up'
        ? ` If it is running, check that no firewall blocks ${address ? formatPeer(node, address) : 'its inter-node port'}.`
        : ''
    return [
      ...preparation,
      { text: text + alternative, command: this.#nodeCommand('restart', node) },
    ]
  }

  #forRejectedLinks(node: NodeId, reason: string): Remedy {
    const text = isOlderRelease(reason)
      ? `Restart node ${node} with the release that the other nodes run, or stop all nodes and upgrade them together.`
      : `Compare the configuration of node ${node} with that of the other nodes: ` +
        `${linkSettingsText}. Correct it, then restart the node.`
    return { text, command: this.#nodeCommand('logs', node) }
  }

  /** Returns nothing unless the node is running, and a peer cannot reach it. */
  forLinksTo(node: NodeId): Remedy[] {
    return this.forBrokenLinks(findBrokenLinks(this.#cluster).filter(({ to }) => to === node))
  }

  forBrokenLinks(links: readonly BrokenLink[]): Remedy[] {
    const isRejected = ({ reason }: BrokenLink): boolean =>
      isRejection(reason) && !isWrongAddress(reason)
    const pairs = Map.groupBy(links.filter(isRejected), ({ from, to }) =>
      formatNodeList(sortedUnique([from, to])),
    )
    // A rejection does not show which of the two nodes is misconfigured.
    const configRemedies = Array.from(pairs, ([nodes, [link]]) => ({
      text:
        `Compare the configuration of ${nodes}: ${linkSettingsText}. ` +
        'Restart only the node whose configuration you correct.',
      command: this.#nodeCommand('logs', (link as BrokenLink).to),
    }))
    const networkRemedies = groupByTarget(links.filter(each => !isRejected(each))).map(group => {
      const { to, address, reason } = group[0] as BrokenLink
      const sources = formatNodeList(group.map(({ from }) => from))
      const responds = this.#cluster.snapshot?.nodes.find(({ id }) => id === to)?.isResponsive
      const check = responds ? 'Check' : `Make sure that node ${to} is running, and check`
      const text = isWrongAddress(reason)
        ? `The address of ${formatPeer(to, address)} leads to another node. Correct its node.advertised.listener, voter entry or DNS record.`
        : `${check} firewalls, routes and DNS from ${sources} to ${formatPeer(to, address)}. Replication uses this inter-node port, even between broker-only nodes.`
      return { text, command: null }
    })
    return [...configRemedies, ...networkRemedies]
  }

  /** `affected` names all affected nodes, and the commands are for `node`. */
  forInternalErrors(node: NodeId, affected: string): Remedy[] {
    return [
      {
        text: `This is a bug in Trimaran. Report it with the "internalError" records in the log of ${affected}.`,
        command: this.#nodeCommand('logs', node),
      },
      {
        text: `If the errors continue, restart ${affected}. Restart only one node at a time.`,
        command: this.#cluster.snapshot && this.#nodeCommand('restart', node),
      },
    ]
  }

  forOfflineLogDir(dir: OfflineLogDir): Remedy[] {
    const { node, id, isHung } = dir
    if (isHung) {
      const text = `Check the volume of ${diskName(dir)}. Its replicas return when I/O resumes, without a restart.`
      return [{ text, command: null }]
    }
    const setting =
      id === null
        ? "replaced.log.dir.ids set to the directory id from the node's log"
        : `replaced.log.dir.ids=${printableShellQuote(id)}`
    return [
      {
        text: `Repair or mount ${diskName(dir)}, then restart the node. Its log has the error.`,
        command: this.#cluster.snapshot && this.#nodeCommand('restart', node),
      },
      {
        text: `If the data is lost, replace the disk and restart node ${node} with ${setting} to rebuild its replicas. Records that no other replica has are not recovered.`,
        command: null,
      },
    ]
  }

  forFullDisk(disk: NodeDisk): Remedy[] {
    const text =
      disk.path === null
        ? `Free up disk space on node ${disk.node}: expand the volume, or delete records from the largest topics.`
        : `Free up space in ${diskName(disk)}: move replicas to another directory, expand the volume, or delete records from the largest topics.`
    return [{ text, command: this.clientCommand('topics list', null, '--size') }]
  }

  forSlowDisk(disk: NodeDisk): Remedy[] {
    return [
      {
        text: `Find out what is keeping ${diskName(disk)} busy, or replace the disk.`,
        command: null,
      },
    ]
  }

  /** Returns the fix for a disk event or a config change, and nothing for other events. */
  forCause(event: HistoryEvent): Remedy[] {
    const node = event.about.nodes?.[0] ?? event.node
    const state = event.kind === 'disk.reported' ? `disk.${event.facts.state}` : event.kind
    if (state === 'disk.full' || state === 'disk.low') return this.forFullDisk(diskOf(event))
    if (state === 'disk.slow') return this.forSlowDisk(diskOf(event))
    if (event.kind !== 'config.changed') return []
    const { resource, changes } = event.facts
    // Events truncate long values and omit secrets, so those cannot be reverted.
    const words = (changes ?? [])
      .filter(({ isSecret, from }) => !isSecret && from?.endsWith('…') !== true)
      .flatMap(({ key, from }) => (from === null ? ['--delete', key] : ['--set', `${key}=${from}`]))
    const { topics, group } = event.about
    const names = {
      topic: (topics ?? []).map(({ name }) => name),
      group: group === undefined ? [] : [group],
      broker: [`${node}`],
      cluster: ['default'],
    }[resource]
    if (words.length === 0) return []
    const subcommand = `configs alter ${resource === 'cluster' ? 'broker' : resource}`
    const commands = names.map(name => this.clientCommand(subcommand, name, ...words))
    const rest = names.length - revertCommandsMax
    const text = `If the change was unintended, revert it${rest > 0 ? `, also on ${pluralize(rest, 'more topic')}` : ''}.`
    const command = commands.slice(0, revertCommandsMax).join(' && ')
    return names.length === 0 ? [] : [{ text, command }]
  }

  /** The last resort when a majority of the voters is down. */
  forLostQuorum(): Remedy {
    return {
      text: 'Only if a majority of the voters is permanently lost, rebuild the quorum from a surviving node with "trimaran quorum recover". That can lose data.',
      command: null,
    }
  }
}
