/** A program written against 0.1.0 may give a node its own disk, whose asynchronous methods end in `Later`. */
import type { Disk, DiskFile } from '@trimaran/common'

type Respelled<T> = {
  [K in keyof T as K extends `${infer Verb}Async` ? `${Verb}Later` : K]: T[K]
}

/** A disk in the spelling of 0.1.0. */
export type FormerDisk = Omit<Respelled<Disk>, 'open'> & {
  open(...args: Parameters<Disk['open']>): Respelled<DiskFile>
}

/** Returns the disk itself, unless it needs its methods under their present names. */
export const presentDisk = (disk: Disk | FormerDisk): Disk =>
  'syncDirectoryAsync' in disk ? disk : (respelled(disk) as Disk)

const formerName = (key: string | symbol): string | symbol =>
  typeof key === 'string' ? key.replace(/Async$/, 'Later') : key

function respelled(diskOrFile: object): object {
  return new Proxy(diskOrFile, {
    has: (target, key) => formerName(key) in target,
    get(target, key) {
      const value: unknown = Reflect.get(target, formerName(key))
      if (typeof value !== 'function') return value
      const method = value.bind(target)
      if (key === 'open') return (...args: unknown[]) => respelled(method(...args))
      if (key === 'openAsync') return (...args: unknown[]) => method(...args).then(respelled)
      return method
    },
  })
}
