/**
 * A workaround for @platformatic/kafka 2.12. Its consumer looks for a new group coordinator only
 * after a request to the old one has failed, and sends no request to a broker that is missing from
 * its metadata. Kafka lists a crashed broker until its session expires, which leaves time for a
 * heartbeat to fail. Trimaran fences it within milliseconds, so the consumer would be stuck until
 * that broker returned.
 */
import type { BrokerId, Clock } from '@trimaran/common'
import type { Image } from '@trimaran/metadata'
import type { apis, RequestOf, RequestHeader } from '@trimaran/protocol'
import type { ConnectionContext } from '@trimaran/protocol/connection'
import { isAlive } from './topics.ts'

/**
 * Kafka's default session timeout, which exceeds the default heartbeat intervals (3 s and 5 s). It
 * must be limited, because the same client can retry a fetch for as long as the broker is listed.
 */
const listedForMs = 9000
const affectedSoftware = 'platformatic-kafka'
/** The client's Metadata version. It excludes older clients that send no name, such as kafkajs. */
const affectedVersionMin = 12

/**
 * True if a Metadata request may come from an affected consumer. Other clients get only live
 * brokers, so that they never wait for a dead one.
 */
export function needsRecentlyFenced(
  { topics }: RequestOf<typeof apis.metadata>,
  {
    header,
    connection,
  }: { readonly header: RequestHeader; readonly connection: ConnectionContext },
): boolean {
  // The client names its software only on its first connection, so unnamed connections count too.
  const name = connection.clientSoftware?.name
  const mayBeAffected = name === undefined || name === affectedSoftware
  // A subscribed consumer requests its topics. An admin client that is about to query every broker
  // requests none.
  const namesTopics = topics !== null && topics.length > 0
  return mayBeAffected && namesTopics && header.apiVersion >= affectedVersionMin
}

/** Tracks when this node saw each broker become fenced. */
export class RecentlyFencedBrokers {
  readonly #clock: Clock
  readonly #listedUntilMs = new Map<BrokerId, number>()

  constructor(clock: Clock) {
    this.#clock = clock
  }

  onImage(previous: Image, image: Image): void {
    for (const id of previous.brokers.keys()) {
      if (image.brokers.get(id)?.fenced !== true) this.#listedUntilMs.delete(id)
      else if (isAlive(previous, id))
        this.#listedUntilMs.set(id, this.#clock.monotonicMs() + listedForMs)
    }
  }

  ids(): BrokerId[] {
    const nowMs = this.#clock.monotonicMs()
    return [...this.#listedUntilMs].filter(([, untilMs]) => nowMs < untilMs).map(([id]) => id)
  }
}
