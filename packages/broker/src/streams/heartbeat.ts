/**
 * The broker's part of a streams heartbeat: the topics of its topology, and the metadata format.
 */
import { sleepFor } from '@trimaran/common'
import {
  streamsHeartbeat,
  streamsHeartbeatError,
  streamsRequestError,
  type StreamsHeartbeatResponse,
} from '@trimaran/coordinator'
import { streamsFormatVersion, untilAllAreUpgraded } from '@trimaran/metadata'
import { type apis, errorCodes, type RequestOf } from '@trimaran/protocol'
import { clientHost } from '../groups/client-host.ts'
import { awaitFormatVersion } from '../metadata/cluster-format.ts'
import type { HandlerContext } from '../dispatch/context.ts'
import { forwardChange } from '../admin/forward-change.ts'
import { trackHeartbeatDelivery } from '../groups/heartbeat-delivery.ts'
import { createInternalTopics } from './internal-topics.ts'
import { reportNotReady } from './not-ready.ts'
import { topicsRejection } from './topology-topics.ts'

const firstVersionWithMissingTags = 1

/** Well below a client's `request.timeout.ms`, because the client retries. */
const formatUpgradeTimeoutMs = 5000

/** Kafka Streams retries a heartbeat without a backoff, and logs each attempt. */
const retryDelayMs = 1000
/** Shorter, because a coordinator usually loads in milliseconds, and the delay slows a failover. */
const loadRetryDelayMs = 100

export async function streamsHeartbeatIn(
  context: HandlerContext,
  received: RequestOf<typeof apis.streamsGroupHeartbeat>,
): Promise<StreamsHeartbeatResponse> {
  const { groups, header, connection, caller } = context
  const request = {
    ...received,
    clientId: header.clientId ?? '',
    clientHost: clientHost(connection.remoteAddress),
    knowsMissingTags: header.apiVersion >= firstVersionWithMissingTags,
    isDryRun: false,
  }
  const rejection =
    streamsRequestError(request) ?? topicsRejection(request.topology?.subtopologies ?? [], caller)
  if (rejection !== null) return rejection
  if (context.image().formatVersion < streamsFormatVersion) {
    // The upgrade prevents a rollback, so a request that would fail must not cause it.
    const checked = await streamsHeartbeat(groups, { ...request, isDryRun: true })
    const failure =
      checked.errorCode === errorCodes.NONE
        ? await upgradeFormat(context, request.groupId)
        : checked
    if (failure?.errorCode === errorCodes.COORDINATOR_LOAD_IN_PROGRESS)
      await sleepFor(context.clock, retryDelayMs)
    if (failure !== null) return failure
  }
  const response = await trackHeartbeatDelivery(connection, mayFollowFailure =>
    streamsHeartbeat(groups, { ...request, mayFollowFailure }),
  )
  if (response.errorCode === errorCodes.COORDINATOR_LOAD_IN_PROGRESS)
    await sleepFor(context.clock, loadRetryDelayMs)
  return response.missingTopics.length === 0
    ? response
    : createInternalTopics(context, request.groupId, response)
}

/**
 * The error is fatal to the client if an operator has to upgrade something, and retriable if a node
 * or the controller is only unavailable.
 */
async function upgradeFormat(
  context: HandlerContext,
  groupId: string,
): Promise<StreamsHeartbeatResponse | null> {
  const { NONE, UNSUPPORTED_VERSION, COORDINATOR_LOAD_IN_PROGRESS } = errorCodes
  const request = {
    validateOnly: false,
    updates: [],
    schemaIds: null,
    formatVersion: streamsFormatVersion,
  }
  const forwarded = await forwardChange(context, 'updateFeatures', request, formatUpgradeTimeoutMs)
  if (forwarded.kind === 'failed')
    return streamsHeartbeatError(COORDINATOR_LOAD_IN_PROGRESS, forwarded.errorMessage)
  const { errorCode, errorMessage } = forwarded.response
  if (errorCode === NONE && (await awaitFormatVersion(context, streamsFormatVersion))) return null
  if (
    ![NONE, UNSUPPORTED_VERSION, errorCodes.BROKER_NOT_AVAILABLE].some(code => code === errorCode)
  )
    return streamsHeartbeatError(COORDINATOR_LOAD_IN_PROGRESS, errorMessage)
  // After a success, this broker's metadata lags.
  const message = `Streams groups are unavailable ${errorMessage ?? untilAllAreUpgraded}.`
  reportNotReady(context, groupId, 'formatUpgrade', message)
  return streamsHeartbeatError(
    errorCode === UNSUPPORTED_VERSION ? errorCode : COORDINATOR_LOAD_IN_PROGRESS,
    message,
  )
}
