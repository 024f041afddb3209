/** Calls Linux's sendfile(2) in the libuv thread pool, through the Koffi FFI library. */
import { createRequire } from 'node:module'
import type { Socket } from 'node:net'
import { constants } from 'node:os'
import { getSystemErrorName } from 'node:util'
import type { DescriptorRange } from '@trimaran/common'

/**
 * Sends as much of the range as the socket's buffer accepts, without waiting for the peer. Resolves
 * with the number of bytes, or with the name of an error such as `EPIPE`.
 */
export type Sendfile = (socket: Socket, range: DescriptorRange) => Promise<number | string>

type Callback = (error: Error | null, result: number) => void

interface Koffi {
  errno(): number
  /** With null, finds the symbols of the running process, whether it uses glibc or musl. */
  load(library: null): {
    func(declaration: string): {
      (...args: (number | string)[]): number
      async(...args: [...(number | number[])[], Callback]): void
    }
  }
}

const F_DUPFD_CLOEXEC = 1030

/** Throws if the optional binding is not installed. */
export function loadSendfile(): Sendfile {
  // The `koffi` package only wraps this one, and has an install script, which pnpm rejects.
  const koffi = createRequire(import.meta.url)(`@koromix/koffi-linux-${process.arch}`) as Koffi
  const libc = koffi.load(null)
  const fcntl = libc.func('int fcntl(int fd, int command, ...)')
  const close = libc.func('int close(int fd)')
  const sendfile = libc.func('long sendfile(int to, int from, int64_t *position, size_t count)')

  return async (socket, { fd, position, lengthBytes }) => {
    const socketFd = (socket as { _handle?: { fd?: number } | null })._handle?.fd ?? -1
    if (socket.destroyed) return 'EPIPE'
    // Node may close the socket while the call is queued, and the kernel would give its number to
    // the next client. A duplicate refers to the same connection until it is closed here.
    const duplicate = fcntl(socketFd, F_DUPFD_CLOEXEC, 'int', 0)
    if (duplicate < 0) return getSystemErrorName(-koffi.errno())
    try {
      return await new Promise((resolve, reject) => {
        sendfile.async(duplicate, fd, [position], lengthBytes, (error, sentBytes) => {
          const errno = koffi.errno()
          if (error) reject(error)
          else if (sentBytes >= 0) resolve(sentBytes)
          else resolve(errno === constants.errno.EAGAIN ? 0 : getSystemErrorName(-errno))
        })
      })
    } catch (error) {
      // Koffi limits the pending calls of a process, which may run several nodes.
      return String(error)
    } finally {
      close(duplicate)
    }
  }
}
