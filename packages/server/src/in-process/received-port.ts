import type { MessagePort } from 'node:worker_threads'

/**
 * In Deno, a port that is received from a worker has only the web API. Node's event methods are
 * preferred where they exist, because they create no `MessageEvent`.
 */
export function withNodeEvents(port: MessagePort): MessagePort {
  if (typeof port.once === 'function') return port
  const listen = (once: boolean) => (name: string, listener: (data: unknown) => void) => {
    const target = port as unknown as EventTarget
    target.addEventListener(name, event => listener((event as { data?: unknown }).data), { once })
    if (name === 'message') port.start()
    return port
  }
  return Object.assign(port, { on: listen(false), once: listen(true) })
}
