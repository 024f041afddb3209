import type { RegistryResponse } from '@trimaran/registry/exchange'
import type { HttpResponse } from '../http-service/responder.ts'

/** The cache size in characters: enough for thousands of typical schemas, in at most 16 MiB. */
const charsMax = 8 << 20
/** The approximate size of an empty entry, which bounds the number of entries. */
const entryChars = 128

const sizeOf = (url: string, { body }: RegistryResponse): number =>
  entryChars + url.length + body.length

const isCacheable = (response: HttpResponse): response is RegistryResponse =>
  'isCacheable' in response && response.isCacheable === true

/** Serves lookups without a round trip to the worker. The oldest entry is evicted first. */
export class ResponseCache {
  #responses = new Map<string, RegistryResponse>()
  #chars = 0
  readonly #charsMax: number

  /** Takes at most a sixteenth of the registry's memory budget. */
  constructor(budgetBytes = Infinity) {
    this.#charsMax = Math.min(charsMax, budgetBytes / 32)
  }

  get(url: string): RegistryResponse | undefined {
    return this.#responses.get(url)
  }

  /** Caches the response, unless the cache is cleared first: the response may then be stale. */
  async fill(url: string, pending: Promise<HttpResponse>): Promise<HttpResponse> {
    const responses = this.#responses
    const response = await pending
    if (!isCacheable(response) || responses !== this.#responses || responses.has(url))
      return response
    responses.set(url, response)
    this.#chars += sizeOf(url, response)
    for (const [oldestUrl, oldest] of responses) {
      if (this.#chars <= this.#charsMax) break
      responses.delete(oldestUrl)
      this.#chars -= sizeOf(oldestUrl, oldest)
    }
    return response
  }

  clear(): void {
    this.#responses = new Map()
    this.#chars = 0
  }
}
