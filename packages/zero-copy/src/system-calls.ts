/** The Linux system calls that Node lacks, through the Koffi FFI library. */
import { createRequire } from 'node:module'
import type { Server, Socket } from 'node:net'
import { constants } from 'node:os'
import { getSystemErrorName } from 'node:util'
import type { DescriptorRange } from '@trimaran/common'

export interface SystemCalls {
  /**
   * Sends as much of the range as the socket's buffer accepts, in the libuv thread pool. Resolves
   * with the number of bytes, or with the name of an error such as `EPIPE`.
   */
  sendfile(socket: Socket, range: DescriptorRange): Promise<number | string>
  /** Like `sendfile`, on the calling thread. It waits for the disk unless the range is cached. */
  sendfileSync(socket: Socket, range: DescriptorRange): number | string
  /** Returns true if reading the range needs no disk access at this moment. */
  isCached(range: DescriptorRange): boolean
  /**
   * Returns how many bytes the kernel accepted. It sends them with the next write. Errors
   * count as 0, because the next write reports them.
   */
  send(socket: Socket, bytes: Uint8Array): number
  /** Reads a small range if that needs no disk access. The result is valid until the next call. */
  readCached(range: DescriptorRange): Uint8Array | null
}

interface Library {
  func(
    name: string,
    result: string,
    parameters: readonly unknown[],
  ): {
    (...args: unknown[]): number
    async(...args: [...unknown[], (error: Error | null, result: number) => void]): void
  }
}

interface Koffi {
  errno(): number
  address(buffer: ArrayBuffer): bigint
  /** With null, finds the symbols of the running process, whether it uses glibc or musl. */
  load(library: null): Library
}

const F_DUPFD_CLOEXEC = 1030
const SOCK_NONBLOCK = 0x800
const SOCK_CLOEXEC = 0x80000
const MSG_MORE = 0x8000
const RWF_NOWAIT = 8
const PROT_NONE = 0
const MAP_SHARED = 1
/** musl has no wrapper for preadv2 before 1.2.5. */
const SYS_preadv2 = process.arch === 'arm64' ? 286 : 327
/** Enough for the header scans of `RegionFinder`, with the default index interval. */
const cachedBytesMax = 32 * 1024

const descriptorOf = (socket: Socket | Server): number =>
  (socket as { _handle?: { fd?: number } | null })._handle?.fd ?? -1

/** The `koffi` package only wraps this one, and has an install script, which pnpm rejects. */
const loadKoffi = (): Koffi =>
  createRequire(import.meta.url)(`@koromix/koffi-linux-${process.arch}`) as Koffi

/**
 * Returns a function that accepts a queued connection and returns its descriptor. Errors count as
 * an empty queue, because Node's next accept reports them. Throws like `loadSystemCalls`.
 */
export function loadAccept(): (server: Server) => number | null {
  const accept4 = loadKoffi().load(null).func('accept4', 'int', ['int', 'void *', 'void *', 'int'])
  return server => {
    const fd = accept4(descriptorOf(server), null, null, SOCK_NONBLOCK | SOCK_CLOEXEC)
    return fd < 0 ? null : fd
  }
}

/** Throws if the optional binding is not installed. */
export function loadSystemCalls(): SystemCalls {
  const koffi = loadKoffi()
  const libc = koffi.load(null)
  const send = libc.func('send', 'long', ['int', 'void *', 'size_t', 'int'])
  const readCached = bindReadCached(koffi, libc)
  return {
    ...bindSendfile(koffi, libc),
    isCached: bindIsCached(libc, readCached),
    send: (socket, bytes) => Math.max(0, send(descriptorOf(socket), bytes, bytes.length, MSG_MORE)),
    readCached,
  }
}

function bindSendfile(koffi: Koffi, libc: Library): Pick<SystemCalls, 'sendfile' | 'sendfileSync'> {
  // On Linux for x64 and arm64, variadic integer arguments are passed like fixed ones.
  const fcntl = libc.func('fcntl', 'int', ['int', 'int', 'int'])
  const close = libc.func('close', 'int', ['int'])
  const sendfile = libc.func('sendfile', 'long', ['int', 'int', 'int64_t *', 'size_t'])
  const toResult = (sentBytes: number): number | string => {
    if (sentBytes >= 0) return sentBytes
    const errno = koffi.errno()
    return errno === constants.errno.EAGAIN ? 0 : getSystemErrorName(-errno)
  }
  const sendfileSync: SystemCalls['sendfileSync'] = (socket, { fd, position, lengthBytes }) =>
    socket.destroyed
      ? 'EPIPE'
      : toResult(sendfile(descriptorOf(socket), fd, [position], lengthBytes))
  const sendfileAsync: SystemCalls['sendfile'] = async (socket, { fd, position, lengthBytes }) => {
    if (socket.destroyed) return 'EPIPE'
    // Node may close the socket while the call is queued, and the kernel would give its number to
    // the next client. A duplicate refers to the same connection until it is closed here.
    const duplicate = fcntl(descriptorOf(socket), F_DUPFD_CLOEXEC, 0)
    if (duplicate < 0) return getSystemErrorName(-koffi.errno())
    try {
      return await new Promise((resolve, reject) => {
        sendfile.async(duplicate, fd, [position], lengthBytes, (error, sentBytes) => {
          if (error) reject(error)
          else resolve(toResult(sentBytes))
        })
      })
    } catch (error) {
      // Koffi limits the pending calls of a process, which may run several nodes.
      return String(error)
    } finally {
      close(duplicate)
    }
  }
  return { sendfile: sendfileAsync, sendfileSync }
}

/**
 * `mincore` needs a mapping, which is never accessed. `cachestat` needs none, but also counts the
 * pages that are still being read from the disk.
 */
function bindIsCached(
  libc: Library,
  readCached: SystemCalls['readCached'],
): SystemCalls['isCached'] {
  const mmap = libc.func('mmap', 'long', ['long', 'size_t', 'int', 'int', 'int', 'long'])
  const munmap = libc.func('munmap', 'int', ['long', 'size_t'])
  const mincore = libc.func('mincore', 'int', ['long', 'size_t', 'void *'])
  const pageBytes = libc.func('getpagesize', 'int', [])()
  let pages = new Uint8Array()
  return ({ fd, position, lengthBytes }) => {
    // This fails on file systems that may wait for a server even if the pages are cached.
    if (readCached({ fd, position, lengthBytes: 1 }) === null) return false
    const start = position - (position % pageBytes)
    const mappedBytes = position + lengthBytes - start
    const pageCount = Math.ceil(mappedBytes / pageBytes)
    if (pages.length < pageCount) pages = new Uint8Array(pageCount)
    const address = mmap(0, mappedBytes, PROT_NONE, MAP_SHARED, fd, start)
    if (address === -1) return false
    const isKnown = mincore(address, mappedBytes, pages) === 0
    munmap(address, mappedBytes)
    for (let page = 0; page < pageCount; page++)
      if (((pages[page] as number) & 1) === 0) return false
    return isKnown
  }
}

function bindReadCached(koffi: Koffi, libc: Library): SystemCalls['readCached'] {
  const syscall = libc.func('syscall', 'long', Array<string>(7).fill('long'))
  const buffer = new ArrayBuffer(cachedBytesMax)
  const iovec = BigUint64Array.of(koffi.address(buffer), 0n)
  // Koffi converts a number faster than a typed array.
  const iovecAddress = Number(koffi.address(iovec.buffer))
  // A header check makes many reads of the same size.
  let view = Buffer.from(buffer, 0, 0)
  return ({ fd, position, lengthBytes }) => {
    if (lengthBytes > cachedBytesMax) return null
    if (lengthBytes !== view.length) {
      view = Buffer.from(buffer, 0, lengthBytes)
      iovec[1] = BigInt(lengthBytes)
    }
    const readBytes = syscall(SYS_preadv2, fd, iovecAddress, 1, position, 0, RWF_NOWAIT)
    // After any failure, the caller repeats the read in the thread pool, which reports errors.
    return readBytes === lengthBytes ? view : null
  }
}
