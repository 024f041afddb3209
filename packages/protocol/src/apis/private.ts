/**
 * Trimaran's own requests, for what Kafka's protocol cannot tell. They have keys from 32000 on, far from Kafka's.
 *
 * A broker closes the connection on a key that it does not know, so a client must not try them. ApiVersions names them
 * in a tagged field, and only to a client whose software is `trimaran`. Other clients get the same bytes as from Kafka,
 * and Kafka's brokers and earlier nodes, which send no such field, are never asked.
 */
import { describeEvents } from './32000-describe-events.ts'
import { describeNode } from './32001-describe-node.ts'

export const privateApis = { describeEvents, describeNode } as const

const privateKeyMin = 32_000

export const isPrivateKey = (key: number): boolean => key >= privateKeyMin

/** The name of the software (KIP-511) of a client that is told of the private apis. */
export const ownSoftwareName = 'trimaran'
