import type { Prng } from '@trimaran/common'
import type { SentRecord } from '../../checkers/tiering/ledger.ts'
import { StoredRecords } from '../../checkers/tiering/stored-records.ts'
import { ScenarioEnvironment } from '../scenarios/environment.ts'
import type { SimulationOptions } from '../simulation.ts'
import type { Bucket } from './bucket.ts'
import type { TierCluster } from './cluster.ts'
import { drawSettings, type Settings } from './settings.ts'

/** What the clusters of one run share. */
export class Environment extends ScenarioEnvironment<TierCluster> {
  readonly random: Prng
  readonly settings: Settings
  /** Every record that a client has sent, by serial number. */
  readonly records: SentRecord[] = []
  readonly stored = new StoredRecords()

  constructor(options: SimulationOptions) {
    super(options)
    this.random = this.streams.tiering
    this.settings = drawSettings(this.streams.cluster)
  }

  newBucket(): Bucket {
    return { location: `memory://bucket-${this.nextId()}/`, objects: new Map(), isCorrupt: false }
  }

  /** Checks S11. Another cluster's disks do not count as copies. */
  checkCopies(cluster: TierCluster, expected = cluster.ledger.records): void {
    const { name, nodes, bucket, source } = cluster
    const objects = [...bucket.objects.values(), ...(source?.objects.values() ?? [])]
    const disks = nodes.map(node => node.disks)
    this.stored.check(name, expected, disks, objects)
  }
}
