/** Sends a user's requests from a worker thread to the schema registry of the worker's node. */
import { once } from 'node:events'
import { MessageChannel, type MessagePort, parentPort } from 'node:worker_threads'
import { must, transferList } from '@trimaran/common'
import type { Identity } from '@trimaran/console/environment'
import type { RegistryRequest, RegistryResponse } from '@trimaran/registry/exchange'
import { RegistryClientError, type RegistryTransport } from '@trimaran/registry/rest-client'

/**
 * The user of a request. `ceiling` is an upper bound on their permissions, which applies in
 * addition to the ACLs; null means no bound.
 */
export type RegistryIdentity = Pick<Identity, 'principal' | 'address' | 'ceiling'>

/** Asks the main thread to execute the request, and to send the response on `port`. */
export interface RegistryMessage {
  readonly kind: 'registry'
  readonly identity: RegistryIdentity
  readonly request: RegistryRequest
  readonly port: MessagePort
}

export function registryTransport({
  principal,
  address,
  ceiling,
}: RegistryIdentity): RegistryTransport {
  const identity = { principal, address, ceiling }
  const parent = must(parentPort, 'only a worker thread can send to its node')
  return async (request, signal) => {
    const { port1: responses, port2: port } = new MessageChannel()
    parent.postMessage(
      { kind: 'registry', identity, request, port } satisfies RegistryMessage,
      transferList(port),
    )
    try {
      const [response] = await once(responses, 'message', { signal })
      return response as RegistryResponse
    } catch (error) {
      if (signal?.aborted !== true) throw error
      throw new RegistryClientError('unreachable', 'the request to the schema registry timed out')
    } finally {
      responses.close()
    }
  }
}
