import assert from 'node:assert/strict'
import { realpathSync } from 'node:fs'
import { dirname } from 'node:path'
import { fetchStatus } from '@trimaran/local-cluster/processes/node-status'
import type { CliCluster } from '../../support/cli-cluster.ts'
import { procText } from '../../support/proc.ts'
import { cliMain, until } from '../../support/run.ts'

const electionsMax = 6
/** The commit of the only release from which a rolling upgrade is supported. */
export const previousRelease = '0a70170'
/** The metadata format of a cluster that uses no feature that needs a higher one. */
const defaultFormat = 2

export type Version = 'old' | 'new'

/**
 * Three nodes, each of which is started by the command line of the release or of the working tree.
 */
export class MixedCluster {
  readonly cluster: CliCluster
  readonly #mains: Record<Version, string>
  readonly #pids = new Map<number, number>()

  constructor(cluster: CliCluster, oldMain: string) {
    this.cluster = cluster
    this.#mains = { old: oldMain, new: cliMain }
    for (const node of cluster.nodeIds) this.#pids.set(node, cluster.pid(node))
  }

  /** Checks the running process, so that a node started with the wrong program cannot pass. */
  versionOf(node: number): Version {
    const commandLine = procText(`${this.cluster.pid(node)}/cmdline`)
    assert.match(commandLine, /node-process/)
    return commandLine.includes(`${dirname(realpathSync(this.#mains.old))}/`) ? 'old' : 'new'
  }

  expectNoneDied(): void {
    for (const [node, pid] of this.#pids) assert.equal(this.cluster.pid(node), pid)
  }

  /** Returns the format that each new node writes. */
  async formatVersions(down?: number): Promise<number[]> {
    const { cluster } = this
    const upgraded = cluster.state.nodes.filter(
      ({ id }) => id !== down && this.versionOf(id) === 'new',
    )
    const statuses = upgraded.map(node =>
      until(`node ${node.id} responds`, () => fetchStatus(node)),
    )
    return (await Promise.all(statuses)).map(({ formatVersion }) => formatVersion)
  }

  /**
   * Old nodes must be able to read everything, including one that is down and may return unchanged.
   */
  async expectOldFormat(down?: number): Promise<void> {
    for (const version of await this.formatVersions(down))
      assert.equal(version, defaultFormat, 'the format alongside an old node')
  }

  async restartAs(version: Version, node: number): Promise<void> {
    const { cluster } = this
    this.expectNoneDied()
    const isMixed = cluster.nodeIds.some(id => this.versionOf(id) === 'old')
    await cluster.one('stop', node)
    if (isMixed) await this.expectOldFormat(node)
    await cluster.commandWithVersion(this.#mains[version], 'restart', String(node))
    this.#pids.set(node, cluster.pid(node))
    assert.equal(this.versionOf(node), version)
    await cluster.whenHealed()
  }

  /** Restarts the quorum leader, without upgrading it, until a node of that version leads. */
  async letLead(version: Version): Promise<void> {
    for (let elections = 0; elections < electionsMax; elections++) {
      const leader = await this.cluster.controllerId()
      if (this.versionOf(leader) === version) return
      await this.restartAs(this.versionOf(leader), leader)
    }
    throw new Error(`no ${version} node has won one of ${electionsMax} elections`)
  }
}
