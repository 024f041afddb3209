/** Decides which consumers may get records whose checksums were not verified for their fetch. */
import { trimaranSoftwareName } from '@trimaran/protocol'
import type { HandlerContext } from '../dispatch/context.ts'

/**
 * The clients that verify each batch's checksum unless their user turns that off, by the software
 * name and version in ApiVersions. Add a client only after reading its fetch path. librdkafka is
 * absent because its `check.crcs` is false by default, and a broker cannot see that setting.
 */
const verifyingClients = new Map<string, RegExp | 'anyVersion'>([
  // `check.crcs` is true by default in `ConsumerConfig`.
  ['apache-kafka-java', 'anyVersion'],
  // franz-go verifies in `pkg/kgo/source.go`, unless `DisableFetchCRCValidation` is given.
  ['kgo', 'anyVersion'],
  // `RecordBatch.decode` always verifies.
  ['sarama', 'anyVersion'],
  // `decodeFetchedRecords` verifies from release 0.4.0 on.
  [trimaranSoftwareName, /^(?!0\.[0-3]\.)/],
])

export function verifiesChecksums({ connection }: HandlerContext): boolean {
  const { name = '', version = '' } = connection.clientSoftware ?? {}
  const versions = verifyingClients.get(name)
  return versions === 'anyVersion' || versions?.test(version) === true
}

/** Setting the verification window explicitly applies it to every client. */
export const usesVerificationWindow = (context: HandlerContext): boolean =>
  context.config.properties.has('zero.copy.verify.interval.ms') || verifiesChecksums(context)
