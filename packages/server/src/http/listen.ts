import type { Server } from 'node:net'
import { ClusterError, type HostPort } from '@trimaran/common'

/** Binds `host`, which the address in the setting `key` resolves to. Throws CANNOT_LISTEN. */
export function listen(
  server: Server,
  key: string,
  host: string,
  { host: name, port }: HostPort,
): Promise<void> {
  return new Promise((resolve, reject) => {
    server.once('error', cause => {
      const text = `${key}: cannot listen on ${name}:${port}: ${cause.message}`
      reject(new ClusterError('CANNOT_LISTEN', text, { cause }))
    })
    server.listen({ port, ...(host === '' ? {} : { host }) }, resolve)
  })
}
