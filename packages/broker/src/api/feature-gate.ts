/**
 * The consumer group and share group APIs return UNSUPPORTED_VERSION while their feature is
 * disabled.
 */
import {
  featureLevelOf,
  groupsFormatVersion,
  type Image,
  type SwitchedFeature,
  untilAllAreUpgraded,
} from '@trimaran/metadata'
import { apis, errorCodes } from '@trimaran/protocol'
import type { Handler, HandlerContext } from './handler.ts'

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

function whyOff(image: Image, feature: SwitchedFeature, what: string): string | null {
  if (featureLevelOf(image, feature) > 0) return null
  return image.formatVersion < groupsFormatVersion
    ? `${what} is disabled ${untilAllAreUpgraded}.`
    : `${what} is disabled. Enable it with kafka-features upgrade --feature ${feature}=1.`
}

function whyNoConsumers(context: HandlerContext): string | null {
  const what = 'The consumer protocol'
  if (context.config.servesConsumerProtocol) return whyOff(context.image(), 'group.version', what)
  return `${what} is not listed in group.coordinator.rebalance.protocols on broker ${context.nodeId}.`
}

const whyNoShares = (context: HandlerContext): string | null =>
  whyOff(context.image(), 'share.version', 'The share protocol')

/** Returns the handler unchanged if its API does not depend on a feature. */
export function withFeatureGate(handler: Handler): Handler {
  const isOwn = ({ key }: { readonly key: number }): boolean => key === handler.api.key
  const whyNot = consumerApis.some(isOwn)
    ? whyNoConsumers
    : shareApis.some(isOwn)
      ? whyNoShares
      : null
  if (whyNot === null) return handler
  return {
    ...handler,
    handle: (request, context) => {
      const errorMessage = whyNot(context)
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
