/**
 * AlterReplicaLogDirs v1–2: starts moving replicas to other log directories of this broker
 * (KIP-113). Naming a replica's current directory cancels its move.
 *
 * A replica that is not on this broker gets REPLICA_NOT_AVAILABLE. As in Kafka, it is created in
 * the requested directory if a reassignment brings it here.
 */
import { mapInSteps, runToCompletion, type Steps } from '@trimaran/common'
import { apis, type RequestOf, type ResponseOf } from '@trimaran/protocol'
import { handler } from '../dispatch/handler.ts'

type Request = RequestOf<typeof apis.alterReplicaLogDirs>

export const alterReplicaLogDirs = handler({
  api: apis.alterReplicaLogDirs,
  versions: { min: 1, max: 2 },
  access: (_request, { caller }) => caller.check('alter', 'cluster'),
  *handle(request, { replicas }) {
    const logDirs = replicas.logDirs()
    const response = yield* respond(request, (...replica) => logDirs.requestMove(...replica))
    return logDirs.saveRequests().then(() => response)
  },
  errorResponse: (request, errorCode) => runToCompletion(respond(request, () => errorCode)),
})

/** If a partition is listed more than once, its last destination applies. */
function* respond(
  { dirs }: Request,
  errorCodeOf: (topicName: string, partition: number, path: string) => number,
): Steps<ResponseOf<typeof apis.alterReplicaLogDirs>> {
  const destinations = new Map<string, Map<number, string>>()
  for (const { path, topics } of dirs) {
    for (const { name, partitions } of topics) {
      const paths = destinations.get(name) ?? new Map<number, string>()
      for (const partition of partitions) {
        destinations.set(name, paths.set(partition, path))
        yield
      }
    }
  }
  const results = []
  for (const [topicName, paths] of destinations) {
    const partitions = yield* mapInSteps(paths, ([partitionIndex, path]) => ({
      partitionIndex,
      errorCode: errorCodeOf(topicName, partitionIndex, path),
    }))
    results.push({ topicName, partitions })
  }
  return { results }
}
