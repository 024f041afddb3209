/**
 * Determines at each start whether the node's data was written at another address, and so may be a
 * restored copy, and records the start. The `RestoredCopyGuard` uses this to keep a copy from
 * connecting to the original cluster.
 */
import { hostname } from 'node:os'
import { type Clock, type LogEvent, type Random, randomUuid } from '@trimaran/common'
import type { DurableState } from '@trimaran/raft'
import type { ServerConfig } from '@trimaran/config/server-config'
import { formatHostPort } from '@trimaran/transport/grpc-transport'
import type { PeerAddress } from '@trimaran/transport/rpc/peer-links'
import {
  RestoredCopyGuard,
  isSameAddress,
  type LocationRecord,
} from '@trimaran/transport/copy-detection/copy-guard'
import {
  isSameFile,
  readFileIdentity,
  readLocation,
  writeLocation,
} from '@trimaran/transport/copy-detection/location-file'
import type { StartHistory, AddressState } from '@trimaran/transport/copy-detection/messages'

/**
 * How many of the latest start IDs are kept. At 24 bytes each, they fit into the 4 KiB allowed for
 * the handshake message of a rejected peer.
 */
const startIdsMax = 64
/** Each advance costs two fsyncs. A copy made this soon before a crash is not detected. */
const generationIntervalMs = 60_000
const leasePollMs = 200

interface Start {
  readonly config: ServerConfig
  readonly metadataDirectory: string
  readonly durable: DurableState
  readonly random: Random
  readonly logEvent: LogEvent
}

export interface CopyGuardHandle {
  readonly guard: RestoredCopyGuard
  /** The metadata log's files are copies. It stays true across restarts until `start` clears it. */
  readonly isCopied: boolean
  /** The previous start had another host name or address, as after a block-level copy. */
  readonly isMoved: boolean
  /**
   * `leaseToken` returns the token of tiered storage: null without one, and undefined while the
   * metadata is loading. A copy is remembered until that changes, because the renewal of the lease
   * is what protects the original's objects.
   */
  start(clock: Clock, leaseToken?: () => string | null | undefined): void
  /** Resolves when no write of the guard's file is pending. */
  close(): Promise<unknown>
}

/** Returns null for an in-memory node, whose data cannot be copied. */
export async function openCopyGuard(
  options: Pick<Start, 'config' | 'random' | 'logEvent'>,
  storage: { readonly metadataDirectory?: string; readonly durable: DurableState },
): Promise<CopyGuardHandle | null> {
  const { metadataDirectory, durable } = storage
  if (metadataDirectory === undefined) return null
  const start = { ...options, metadataDirectory, durable }
  const [{ isMoved = false, ...built }, identity] = await Promise.all([
    buildLocationRecord(start),
    readFileIdentity(metadataDirectory),
  ])
  const isCopied =
    built.fileId !== undefined && !(await isSameFile(metadataDirectory, built, identity))
  let stored = isCopied ? { fileId: built.fileId, fileChangedMs: built.fileChangedMs } : identity
  const write = (record: LocationRecord): Promise<boolean> =>
    writeLocation(start.metadataDirectory, { ...record, ...stored }).then(
      () => true,
      (err: unknown) => {
        // A node must start and serve on a full disk.
        start.logEvent('warn', 'cannot record the address at which this node runs', { err })
        return false
      },
    )
  let latest: LocationRecord = built
  let written: LocationRecord | null = null
  let writes = Promise.resolve(true)
  const guard = new RestoredCopyGuard(latest, await write(latest), record => {
    latest = record
    return (writes = writes.then(isSaved =>
      written === latest ? isSaved : write((written = latest)),
    ))
  })
  let cancelTimer: (() => void) | undefined
  const scheduleAdvance = (clock: Clock): void => {
    cancelTimer = clock.wakeAt(clock.monotonicMs() + generationIntervalMs, () => {
      void guard.advanceGeneration()
      scheduleAdvance(clock)
    })
  }
  let cancelPoll: (() => void) | undefined
  return {
    guard,
    isCopied,
    isMoved,
    start(clock, leaseToken = () => null) {
      scheduleAdvance(clock)
      let initial: string | null | undefined
      const poll = (): void => {
        const token = leaseToken()
        initial ??= token
        if (token === undefined || (token !== null && token === initial)) {
          cancelPoll = clock.wakeAt(clock.monotonicMs() + leasePollMs, poll)
          return
        }
        stored = identity
        writes = writes.then(() => write((written = latest)))
      }
      if (isCopied) poll()
    },
    close() {
      cancelTimer?.()
      cancelPoll?.()
      return writes
    },
  }
}

/** The result has the file identity of the previous start. */
async function buildLocationRecord(start: Start): Promise<LocationRecord & { isMoved?: boolean }> {
  const { config, durable, random, logEvent } = start
  const { nodeAdvertised: address, nodeListener: listener } = config
  const bound = `host ${hostname()}, listener ${formatHostPort(listener.host, listener.port)}`
  const location = `${formatHostPort(address.host, address.port)} (${bound})`
  const startId = randomUuid(random)
  if (durable.snapshot === null && durable.entries.length === 0)
    return {
      address,
      location,
      state: 'empty',
      lineage: extendStartHistory(null, startId, startId),
      peers: [],
    }
  let isReadable = true
  const stored = await readLocation(start.metadataDirectory).catch((err: unknown) => {
    logEvent('warn', 'cannot read the address at which this node last ran', { err })
    isReadable = false
    return null
  })
  // An upgrade can derive another address from the same configuration, which is not a move.
  const formerAddress = formatHostPort(config.formerNodeHost ?? address.host, address.port)
  const previous =
    stored?.location === `${formerAddress} (${bound})` ? { ...stored, address, location } : stored
  const lineage = extendStartHistory(
    previous?.lineage ?? null,
    previous?.lineage.origin ?? '',
    startId,
  )
  const isMoved = previous !== null && previous.location !== location
  const identity = { fileId: previous?.fileId, fileChangedMs: previous?.fileChangedMs }
  // Port 0 means a different port at every start.
  if (previous === null || address.port === 0 || !isSameAddress(previous.address, address)) {
    const state = await stateFromMetadata(start, previous, isReadable)
    return { address, location, state, lineage, peers: [], ...identity, isMoved }
  }
  // If this node's host or listener has changed, forget each peer's last known start. The nodes may
  // have been restored from backups of different ages, and must not reject each other as stale.
  const peers = previous.peers.map(peer =>
    previous.location === location ? peer : { ...peer, lastStart: null },
  )
  const state = previous.state === 'relocated' ? 'relocated' : 'settled'
  return { address, location, state, lineage, peers, ...identity, isMoved }
}

/**
 * Adds this start to the start history (stored as `lineage`), the list of a data directory's starts
 * by which peers detect an outdated copy.
 */
const extendStartHistory = (
  previous: StartHistory | null,
  origin: string,
  startId: string,
): StartHistory => ({
  origin,
  startCount: (previous?.startCount ?? 0) + 1,
  startIds: [startId, ...(previous?.startIds ?? [])].slice(0, startIdsMax),
  generations: [0, ...(previous?.generations ?? [])].slice(0, startIdsMax),
})

/**
 * Replays the stored metadata to decide whether its peer addresses belong to this cluster
 * (`settled`) or possibly to the original of a copy (`relocated`). This is needed only at a new
 * address, or if the location file is missing.
 */
async function stateFromMetadata(
  start: Start,
  previous: LocationRecord | null,
  isReadable: boolean,
): Promise<AddressState> {
  const { config, logEvent } = start
  const { brokers, voters } = await storedAddresses(start)
  const before =
    previous?.address ?? [...brokers, ...voters].find(({ nodeId }) => nodeId === config.nodeId)
  const isUnmoved = before !== undefined && isSameAddress(before, config.nodeAdvertised)
  if (previous === null && isReadable && isUnmoved) return 'settled'
  // A voter's address may be a name that each site resolves to its own node. Only an address that a
  // peer advertised shows that the configuration refers to the same cluster as the metadata.
  const controllers = (previous?.peers ?? []).filter(({ nodeId }) =>
    voters.some(voter => voter.nodeId === nodeId),
  )
  const others = [...brokers, ...controllers].filter(({ nodeId }) => nodeId !== config.nodeId)
  const configured = [...config.voters, ...config.bootstrapServers]
  const namesPreviousPeer = others.some(peer => configured.some(each => isSameAddress(each, peer)))
  // The peers of a relocated node may be copies themselves.
  if (namesPreviousPeer && isReadable && previous?.state !== 'relocated') return 'settled'
  logEvent('info', 'node address has changed', {
    formerAddress: before && formatHostPort(before.host, before.port),
    hint: 'the data may be a restored copy, so stored peer addresses are not used until confirmed',
  })
  return 'relocated'
}

async function storedAddresses({
  durable,
  logEvent,
}: Start): Promise<Record<'brokers' | 'voters', readonly PeerAddress[]>> {
  const { readSurvivingMetadata } = await import('@trimaran/quorum-recovery/recover-quorum')
  try {
    const { image, voters } = readSurvivingMetadata(durable)
    const brokers = Array.from(image.brokers.values(), ({ id, nodeHost, nodePort }) => ({
      nodeId: id,
      host: nodeHost,
      port: nodePort,
    }))
    return { brokers, voters: voters.voters }
  } catch (err) {
    // The node's own replay reports metadata that this release cannot read, and what to do.
    logEvent('warn', 'cannot read the node addresses in the stored metadata', { err })
    return { brokers: [], voters: [] }
  }
}
