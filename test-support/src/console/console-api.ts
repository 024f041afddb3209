import { onTestFinished } from 'vitest'
import { type ConsoleOptions, serveConsole } from '../../../packages/console/src/serve.ts'

/** An API client that makes the same requests as the page. A null token is a guest. */
export function apiOf(url: string, token: string | null) {
  const send = (path: string, body?: object, init: RequestInit = {}) =>
    fetch(path.startsWith('/') ? url + path : `${url}/api/v1/${path}`, {
      ...(body !== undefined && { method: 'POST', body: JSON.stringify(body) }),
      ...init,
      headers: {
        'content-type': 'application/json',
        ...(token !== null && { authorization: `Bearer ${token}` }),
        ...init.headers,
      },
    })
  /** Returns the response, or the `ErrorBody`. */
  const request = async (path: string, body?: object, init?: RequestInit) =>
    (await send(path, body, init)).json()
  return {
    send,
    request,
    preview: (name: string, input: object) => request(`actions/${name}`, { input, preview: true }),
    run: (name: string, input: object, confirm?: string) =>
      request(`actions/${name}`, { input, confirm }),
    /** Returns all lines of a stream that ends by itself. */
    async lines(path: string, input: object = {}) {
      const text = await (await send(path, input)).text()
      return text
        .trimEnd()
        .split(/\n+/)
        .map(line => JSON.parse(line))
    },
  }
}

/**
 * Serves a console until the end of the test. `api` has the console key, and `stranger` is a guest.
 */
export async function testConsole(options: ConsoleOptions) {
  const served = await serveConsole(options)
  onTestFinished(() => served.close())
  return { ...served, api: apiOf(served.url, served.key), stranger: apiOf(served.url, null) }
}
