import type { NodeId } from '@trimaran/common'
import { apis, errorCodes } from '@trimaran/protocol'
import { type KafkaClient, NoResponse } from '../kafka-client.ts'

export interface Told {
  readonly errorCode: number
}

/** Sends one request. It can be called again, also for another client's connection. */
export type Request<T extends Told = Told> = (client: KafkaClient, nodeId: NodeId) => Promise<T>

/** Returns null if there was no response. */
export const answered = <T>(response: Promise<T>): Promise<T | null> =>
  response.catch((error: unknown) => {
    if (error instanceof NoResponse) return null
    throw error
  })

/** Sums up the codes of a request's partitions by the first one that says what went wrong. */
export const firstError = (codes: readonly number[]): Told => ({
  errorCode:
    codes.find(code => code !== errorCodes.NONE && code !== errorCodes.OPERATION_NOT_ATTEMPTED) ??
    errorCodes.NONE,
})

/** True if the node has done nothing with the request, and is the right one to ask again. */
export const isBusy = ({ errorCode }: Told): boolean =>
  errorCode === errorCodes.COORDINATOR_LOAD_IN_PROGRESS ||
  errorCode === errorCodes.CONCURRENT_TRANSACTIONS

const isElsewhere = ({ errorCode }: Told): boolean =>
  errorCode === errorCodes.NOT_COORDINATOR || errorCode === errorCodes.COORDINATOR_NOT_AVAILABLE

const keyTypes = { group: 0, transaction: 1 }

/** The coordinator of one group or transactional id, wherever it is. */
export class Coordinator {
  readonly key: string
  readonly #client: KafkaClient
  readonly #keyType: number
  #nodeId: NodeId | null = null

  constructor(client: KafkaClient, kind: keyof typeof keyTypes, key: string) {
    this.#client = client
    this.#keyType = keyTypes[kind]
    this.key = key
  }

  /** Repeats the request until its response is final, so a coordinator that stays blocked fails the seed. */
  async ask<T extends Told>(request: Request<T>): Promise<T> {
    const client = this.#client
    for (;;) {
      // Now and then the client looks the coordinator up again, which may lead it back to a deposed one.
      if (this.#nodeId === null || client.random.chance(1, 12)) this.#nodeId = await this.#find()
      const told = this.#nodeId === null ? null : await answered(request(client, this.#nodeId))
      if (told === null || isElsewhere(told)) this.#nodeId = null
      else if (!isBusy(told)) return told
      await client.sleep(client.random.between(20, 200))
    }
  }

  async #find(): Promise<NodeId | null> {
    const client = this.#client
    const body = { key: this.key, keyType: this.#keyType, coordinatorKeys: [this.key] }
    const version = client.random.between(1, 6)
    const response = await answered(
      client.call(client.anyNode(), apis.findCoordinator, body, { version }),
    )
    const told = response?.coordinators[0] ?? response
    return told?.errorCode === errorCodes.NONE ? told.nodeId : null
  }
}
