/**
 * The consumer group and share group APIs return UNSUPPORTED_VERSION while their feature is
 * disabled.
 */
import {
  featureLevelOf,
  groupsFormatVersion,
  type Image,
  type ToggleableFeature,
  untilAllAreUpgraded,
} from '@trimaran/metadata'
import { apis, errorCodes } from '@trimaran/protocol'
import type { HandlerContext } from './context.ts'
import type { Handler } from './handler.ts'

const consumerApis = [apis.consumerGroupHeartbeat, apis.consumerGroupDescribe]
const shareApis = [
  apis.shareGroupHeartbeat,
  apis.shareGroupDescribe,
  apis.shareFetch,
  apis.shareAcknowledge,
  apis.describeShareGroupOffsets,
  apis.alterShareGroupOffsets,
  apis.deleteShareGroupOffsets,
]

function featureDisabledReason(
  image: Image,
  feature: ToggleableFeature,
  subject: string,
): string | null {
  if (featureLevelOf(image, feature) > 0) return null
  return image.formatVersion < groupsFormatVersion
    ? `${subject} is disabled ${untilAllAreUpgraded}.`
    : `${subject} is disabled. Enable it with kafka-features upgrade --feature ${feature}=1.`
}

function consumerProtocolDisabledReason(context: HandlerContext): string | null {
  const subject = 'The consumer protocol'
  if (context.config.servesConsumerProtocol)
    return featureDisabledReason(context.image(), 'group.version', subject)
  return `${subject} is not listed in group.coordinator.rebalance.protocols on broker ${context.nodeId}.`
}

const shareProtocolDisabledReason = (context: HandlerContext): string | null =>
  featureDisabledReason(context.image(), 'share.version', 'The share protocol')

/** Returns the handler unchanged if its API does not depend on a feature. */
export function withFeatureGate(handler: Handler): Handler {
  const isHandlerApi = ({ key }: { readonly key: number }): boolean => key === handler.api.key
  const disabledReason = consumerApis.some(isHandlerApi)
    ? consumerProtocolDisabledReason
    : shareApis.some(isHandlerApi)
      ? shareProtocolDisabledReason
      : null
  if (disabledReason === null) return handler
  return {
    ...handler,
    handle: (request, context) => {
      const errorMessage = disabledReason(context)
      if (errorMessage === null) return handler.handle(request, context)
      const { UNSUPPORTED_VERSION } = errorCodes
      const response = handler.errorResponse(request as never, UNSUPPORTED_VERSION, context.image())
      // A response has its error either at the top or in each of its groups.
      const { groups } = response as { readonly groups?: readonly object[] }
      if (groups === undefined) return { ...(response as object), errorMessage }
      return { groups: groups.map(group => ({ ...group, errorMessage })) }
    },
  }
}
