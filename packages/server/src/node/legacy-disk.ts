/**
 * Adapts a user-supplied disk that implements the `Disk` interface of an earlier release. It may
 * lack some methods, name its asynchronous methods `…Later`, or do its own write-behind.
 * `FormerDisk` is the type of such a disk, and the `Loose…` types make the newer methods optional.
 */
import { writeThrough, WriteThroughFile } from '@trimaran/common'
import type { AsyncDisk, Disk, DiskFile, ServingDisk } from '@trimaran/common'

type WithLegacyNames<T> = {
  [K in keyof T as K extends `${infer Verb}Async` ? `${Verb}Later` : K]: T[K]
}

type Optional = 'readFileAsync' | 'pageCacheId' | 'modifiedAtMs' | 'modifiedAtMsAsync' | 'volume'

type LooseFile = DiskFile & { readonly written?: Promise<void> | null }

type LooseCalls = Omit<Disk, Optional | 'open'> &
  Partial<Pick<Disk, Optional> & Pick<ServingDisk, 'inOrder' | 'settled'>>

type LooseDisk = LooseCalls & { open(...args: Parameters<Disk['open']>): LooseFile }

/** A disk that implements the interface of an earlier release. */
export type FormerDisk =
  | LooseDisk
  | (WithLegacyNames<LooseCalls> & {
      open(...args: Parameters<Disk['open']>): WithLegacyNames<LooseFile>
    })

/**
 * Returns the disk that a node serves from. A disk with asynchronous methods is wrapped by
 * `writeBehind`; any other is called directly.
 */
export function createServingDisk(
  userDisk: Disk | FormerDisk,
  writeBehind: (disk: AsyncDisk) => ServingDisk,
): ServingDisk {
  const loose = (
    'syncDirectoryAsync' in userDisk ? userDisk : withLegacyNames(userDisk)
  ) as LooseDisk
  const disk = withDefaults(loose)
  if ('openAsync' in disk) return writeBehind(disk as AsyncDisk)
  return {
    ...writeThrough(disk),
    open: (path, options) => new LegacyFile(loose.open(path, options)),
    inOrder: path => loose.inOrder?.(path),
    settled: async path => loose.settled?.(path),
  }
}

class LegacyFile extends WriteThroughFile {
  readonly #file: LooseFile

  constructor(file: LooseFile) {
    super(file)
    this.#file = file
  }

  override get written(): Promise<void> | null {
    return this.#file.written ?? null
  }
}

/** Fills in missing methods with defaults. Returns the disk itself if it has all of them. */
function withDefaults(disk: LooseDisk): Disk {
  const defaults: Pick<Disk, Optional> = {
    readFileAsync: async path => disk.readFile(path),
    pageCacheId: () => null,
    modifiedAtMs: () => null,
    modifiedAtMsAsync: async path => disk.modifiedAtMs?.(path) ?? null,
    volume: () => Promise.resolve(null),
  }
  if (Object.keys(defaults).every(key => Reflect.get(disk, key) !== undefined)) return disk as Disk
  // The proxy's target is `defaults` instead of the disk. If the disk is frozen, a proxy of it
  // would not be allowed to return bound copies of its methods.
  return new Proxy(defaults, {
    has: (_, key) => key in disk || key in defaults,
    get(_, key) {
      const value: unknown = Reflect.get(disk, key) ?? Reflect.get(defaults, key)
      return typeof value === 'function' ? value.bind(disk) : value
    },
  }) as Disk
}

const legacyName = (key: string | symbol): string | symbol =>
  typeof key === 'string' ? key.replace(/Async$/, 'Later') : key

function withLegacyNames(diskOrFile: object): object {
  return new Proxy(diskOrFile, {
    has: (target, key) => legacyName(key) in target,
    get(target, key) {
      const value: unknown = Reflect.get(target, legacyName(key))
      if (typeof value !== 'function') return value
      const method = value.bind(target)
      if (key === 'open') return (...args: unknown[]) => withLegacyNames(method(...args))
      if (key === 'openAsync') return (...args: unknown[]) => method(...args).then(withLegacyNames)
      return method
    },
  })
}
