import type { IncomingMessage, ServerResponse } from 'node:http'
import type { AsyncDisk, LogEvent, Random } from '@trimaran/common'
import type { ObjectStore } from '@trimaran/common/object-store'
import { withIoErrors } from './failing-disk.ts'
import { FaultyObjectStore, type StoreFault } from './faulty-object-store.ts'
import type { NodeStorage } from '../node-host.ts'
import type { StorageOnDisk } from '../directories/node-storage.ts'
import { isLoopback } from '@trimaran/runtime/addresses'
import { DiskFaults, FaultyDisk } from '@trimaran/storage/faults/faulty-disk'
import { FaultyQuorumStore } from '@trimaran/storage/faults/faulty-quorum-store'

export interface FaultInjectorOptions {
  readonly random: Random
  readonly logEvent: LogEvent
  /** Terminates the process as `kill -9` does. */
  readonly die: () => void
}

const delayMaxMs = 10_000
const slowDefaultMs = 300
const bytesPerMegabyte = 1024 * 1024
const plainText = 'text/plain; charset=utf-8'
const usage =
  'use slow-disk?ms=300&mbPerSecond=30, full-disk, repaired-disk, failed-log-dir?index=1, failed-store, hung-store, flaky-store, repaired-store or power-cut'
const parametersByFault = {
  'slow-disk': ['ms', 'mbPerSecond'],
  'full-disk': [],
  'repaired-disk': [],
  'failed-log-dir': ['index'],
  'failed-store': [],
  'hung-store': [],
  'flaky-store': [],
  'repaired-store': [],
  'power-cut': [],
} as const
const isFault = (name: string): name is keyof typeof parametersByFault =>
  Object.hasOwn(parametersByFault, name)

/**
 * Fault injection for a node under test: POST /faults/… on its http.listener, from localhost only.
 * Unless `test.faults` is true, neither these routes nor the wrappers around the disks and the
 * object store exist.
 */
export class FaultInjector {
  readonly #options: FaultInjectorOptions
  readonly #faults: DiskFaults
  /** The disks that were online at startup, by their index in `log.dirs`. */
  readonly #disks = new Map<number, FaultyDisk>()
  readonly #failedIndexes = new Set<number>()
  #objectStore: FaultyObjectStore | null = null

  constructor(options: FaultInjectorOptions) {
    this.#options = options
    this.#faults = new DiskFaults(options.random)
  }

  wrap(storage: StorageOnDisk): NodeStorage {
    const store = new FaultyQuorumStore(storage.store, this.#faults)
    return {
      identity: storage.identity,
      durable: storage.durable,
      logDirectory: storage.logDirectory,
      disk: this.#wrapDisk(0, storage.disk, storage.logDirectory),
      secondaryLogDirs: storage.secondaryLogDirs?.map((each, secondaryIndex) => {
        if ('failure' in each) return each
        // All directories of a `StorageOnDisk` have the same kind of disk.
        const disk = this.#wrapDisk(secondaryIndex + 1, each.disk as AsyncDisk, each.path)
        const hasFailed = (): boolean => this.#failedIndexes.has(secondaryIndex + 1)
        return { ...each, disk: withIoErrors(disk, each.path, hasFailed) }
      }),
      // The ballast is a file that reserves disk space for when the volume is full.
      ...(storage.ballast && { ballast: storage.ballast }),
      store,
      journal: storage.journal,
      close: () => storage.close(),
      abandon: () => storage.abandon(),
    }
  }

  wrapObjectStore(store: ObjectStore): ObjectStore {
    this.#objectStore = new FaultyObjectStore(store, this.#options.random)
    return this.#objectStore
  }

  #wrapDisk(index: number, disk: AsyncDisk, path: string): FaultyDisk {
    const faulty = new FaultyDisk(disk, path, this.#faults)
    this.#disks.set(index, faulty)
    return faulty
  }

  /** Returns false if the request is not for a /faults/ route. */
  handle(request: IncomingMessage, response: ServerResponse): boolean {
    const { url = '' } = request
    if (!url.startsWith('/faults/')) return false
    const { pathname, searchParams } = new URL(url, 'http://localhost')
    const send = (code: number, text: string): void => {
      response.writeHead(code, { 'content-type': plainText, 'cache-control': 'no-store' })
      response.end(`${text}\n`)
    }
    if (!isLoopback(request.socket.remoteAddress))
      send(403, 'fault injection is allowed only from localhost')
    else if (request.method !== 'POST') send(405, 'method not allowed; use POST')
    else {
      const problem = this.#inject(pathname.slice('/faults/'.length), searchParams)
      send(problem === null ? 200 : 400, problem ?? 'done')
    }
    return true
  }

  #inject(fault: string, parameters: URLSearchParams): string | null {
    const { logEvent } = this.#options
    if (!isFault(fault)) return `unknown fault; ${usage}`
    const accepted: readonly string[] = parametersByFault[fault]
    const unknown = parameters.keys().find(name => !accepted.includes(name))
    if (unknown !== undefined)
      return `${fault} has no parameter ${JSON.stringify(unknown)}; ${usage}`
    switch (fault) {
      case 'slow-disk': {
        const rate = parameters.get('mbPerSecond')
        const megabytes = parseSmallInteger(rate)
        if (rate !== null && megabytes < 1) return 'mbPerSecond must be an integer of at least 1'
        const slowMs = parseSmallInteger(
          parameters.get('ms') ?? (rate === null ? slowDefaultMs : 0),
        )
        if (slowMs > delayMaxMs || (slowMs < 1 && rate === null))
          return `ms must be between 1 and ${delayMaxMs}`
        logEvent('warn', 'fault injected: slow disk', { slowMs, mbPerSecond: rate })
        this.#faults.slowMaxMs = slowMs
        this.#faults.bytesPerSecond = rate === null ? Infinity : megabytes * bytesPerMegabyte
        return null
      }
      case 'full-disk':
        logEvent('warn', 'fault injected: full disk')
        this.#faults.isFull = true
        return null
      case 'repaired-disk':
        logEvent('warn', 'injected disk faults cleared')
        this.#faults.slowMaxMs = 0
        this.#faults.bytesPerSecond = Infinity
        this.#faults.isFull = false
        return null
      case 'failed-log-dir': {
        const index = parseSmallInteger(parameters.get('index'))
        if (index === 0 || !this.#disks.has(index))
          return 'index must name an online entry of log.dirs after the first, which has index 0'
        logEvent('warn', 'fault injected: failed log directory', { index })
        this.#failedIndexes.add(index)
        return null
      }
      case 'failed-store':
        return this.#setStoreFault('failed')
      case 'hung-store':
        return this.#setStoreFault('hung')
      case 'flaky-store':
        return this.#setStoreFault('flaky')
      case 'repaired-store':
        return this.#setStoreFault(null)
      case 'power-cut':
        return this.#cutPower()
    }
  }

  #setStoreFault(fault: StoreFault | null): string | null {
    if (this.#objectStore === null) return 'the node has no object store; enable tiered storage'
    const { logEvent } = this.#options
    if (fault === null) logEvent('warn', 'injected object store fault cleared')
    else logEvent('warn', 'fault injected: object store', { fault })
    this.#objectStore.fault = fault
    return null
  }

  #cutPower(): string | null {
    const disks = [...this.#disks.values()]
    if (disks.length === 0) return 'the node has not opened its disk yet'
    // Wait until no create, rename or delete is in flight, so that every file's path is known.
    FaultyDisk.whenNoEntryChangeInFlight(disks, () => {
      const lost = disks
        .map(({ unsynced }) => unsynced.cutPower(this.#options.random))
        .reduce((a, b) => ({
          bytes: a.bytes + b.bytes,
          files: a.files + b.files,
          names: a.names + b.names,
        }))
      this.#options.logEvent('fatal', 'fault injected: power loss', { ...lost })
      this.#options.die()
    })
    return null
  }
}

/** Returns 0 if the text is not an integer of up to five digits. */
const parseSmallInteger = (text: string | number | null): number =>
  /^\d{1,5}$/.test(String(text)) ? Number(text) : 0
