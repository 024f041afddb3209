import type { ClusterError, Disk } from '@trimaran/common'
import { diskError } from '@trimaran/storage/disk-errors'

const asyncMethods = /Async$|^(sync|removeDirectory|withDescriptor)$/
/** A real disk reports no errors from these. */
const infallibleMethods = new Set(['close', 'volume', 'pageCacheId'])

export const injectedIoError = (operation: string, path: string): ClusterError =>
  diskError(operation, path, { code: 'EIO', message: 'i/o error (injected fault)' })

/**
 * Makes calls on the disk and its files fail with EIO while `hasFailed` returns true. It is a proxy
 * because a node detects a disk's capabilities from its methods.
 */
export function withIoErrors<D extends Disk>(disk: D, path: string, hasFailed: () => boolean): D {
  const wrap = <T extends object>(diskOrFile: T): T =>
    new Proxy(diskOrFile, {
      get(target, key) {
        const member: unknown = Reflect.get(target, key)
        if (typeof member !== 'function' || typeof key !== 'string') return member
        return (...args: unknown[]) => {
          if (!infallibleMethods.has(key) && hasFailed()) {
            const error = injectedIoError('access', path)
            if (asyncMethods.test(key)) return Promise.reject(error)
            throw error
          }
          const result = member.apply(target, args)
          if (key === 'openAsync') return result.then(wrap)
          return key === 'open' ? wrap(result) : result
        }
      },
    })
  return wrap(disk)
}
