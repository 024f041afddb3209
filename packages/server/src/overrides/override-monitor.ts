import { type Clock, type LogEvent, nextRunMs, type EmitEvent } from '@trimaran/common'
import { overrideWarning } from '@trimaran/protocol/health-warnings/override-warning'
import { type Image, emptyImage, Settings } from '@trimaran/metadata'
import type { RaftStatus } from '@trimaran/raft'
import type { PeerLinks } from '@trimaran/transport/rpc/peer-links'
import { CappedConfigs } from './capped-configs.ts'
import {
  findOverrides,
  type Override,
  type OverrideSources,
  weakensDurability,
} from './find-overrides.ts'
import { IgnoredUpdates } from './ignored-updates.ts'

/** Polling bounds the work during a burst of metadata changes. */
const checkIntervalMs = 1000

interface Options {
  readonly config: Pick<OverrideSources, 'nodeId' | 'properties' | 'initialSecurity'> & {
    readonly roles: { readonly broker: boolean }
  }
  readonly coreCount?: number
  readonly objectStore?: { readonly location: string } | undefined
  readonly links: Pick<PeerLinks, 'qualityOf'>
}
interface Ports {
  readonly clock: Clock
  readonly emit: EmitEvent
  readonly logEvent: LogEvent
}
interface Disks {
  readonly segmentBytesMax: number
}
interface WatchedNode {
  readonly image: Image
  readonly raft: { readonly status: Pick<RaftStatus, 'leaderId' | 'hasCaughtUp'> }
}

/** Emits an event when a configured value becomes ineffective, and when it is effective again. */
export class OverrideMonitor {
  readonly #options: Options
  readonly #ports: Ports
  readonly #node: WatchedNode
  readonly #ignoredUpdates: IgnoredUpdates
  readonly #disks: Disks
  readonly #cappedConfigs: CappedConfigs
  #checked: OverrideSources | null = null
  #overrides = new Map<string, Override>()

  constructor(options: Options, ports: Ports, node: WatchedNode, disks: Disks) {
    this.#options = options
    this.#ports = ports
    this.#node = node
    this.#disks = disks
    this.#cappedConfigs = new CappedConfigs(options.config, ports.logEvent)
    this.#ignoredUpdates = new IgnoredUpdates(options.config.nodeId, ports.logEvent)
  }

  /** The node's clock cancels the timer when the node stops. */
  start(): void {
    const { clock } = this.#ports
    this.#checkCaps()
    clock.wakeAt(nextRunMs(clock.monotonicMs(), checkIntervalMs), () => {
      this.#check()
      this.start()
    })
  }

  /**
   * Returns health warnings. Most overrides are deliberate, so only those that weaken durability,
   * and ignored updates of access settings, are reported.
   */
  warnings(): string[] {
    const { nodeId } = this.#options.config
    return [...this.#overrides.values()]
      .filter(weakensDurability)
      .map(override => overrideWarning(nodeId, override))
      .concat(this.#ignoredUpdates.warnings())
  }

  #checkCaps(): void {
    const { config, coreCount = Infinity, objectStore } = this.#options
    const { image, raft } = this.#node
    const isBroker = config.roles.broker
    const storeKind = objectStore?.location.startsWith('s3://') === true ? 's3' : 'directory'
    // Static values are reported even without a quorum. A controller hosts no partitions, so
    // neither its volume nor the stored configs of brokers and topics matter.
    this.#cappedConfigs.check(isBroker && raft.status.hasCaughtUp ? image : emptyImage, {
      settings: new Settings(config.properties),
      coreCount,
      segmentBytesMax: isBroker ? this.#disks.segmentBytesMax : Infinity,
      objectStore: objectStore === undefined ? null : storeKind,
    })
  }

  #check(): void {
    const { config, links } = this.#options
    const { image, raft } = this.#node
    const { leaderId, hasCaughtUp } = raft.status
    // A node that is replaying the metadata log would report overrides that have long ended.
    if (!hasCaughtUp) return
    // During an election, the last known controller applies.
    let controller = leaderId === config.nodeId ? null : (this.#checked?.controller ?? null)
    const settings = leaderId === null ? undefined : links.qualityOf?.(leaderId)?.controllerSettings
    if (leaderId !== null && settings !== undefined) controller = { nodeId: leaderId, settings }
    if (
      image === this.#checked?.image &&
      controller?.settings === this.#checked.controller?.settings
    )
      return
    this.#checked = { ...config, image, controller }
    this.#ignoredUpdates.check(image, config.properties)
    this.#report(new Map(findOverrides(this.#checked).map(each => [each.key, each])))
  }

  #report(overrides: Map<string, Override>): void {
    const { emit } = this.#ports
    const about = { nodes: [this.#options.config.nodeId] }
    for (const key of this.#overrides.keys())
      if (!overrides.has(key)) emit({ kind: 'config.override.ended', about, facts: { key } })
    for (const [key, facts] of overrides) {
      const before = this.#overrides.get(key)
      if (before?.effective !== facts.effective || before.remedy !== facts.remedy)
        emit({ kind: 'config.overridden', about, facts })
    }
    this.#overrides = overrides
  }
}
