/** The apis of consumer groups and share groups answer UNSUPPORTED_VERSION while their feature is off. */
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
    ? `${what} is off ${untilAllAreUpgraded}.`
    : `${what} is off. kafka-features upgrade --feature ${feature}=1 turns it on.`
}

function whyNoConsumers(context: HandlerContext): string | null {
  const what = 'The consumer protocol'
  if (context.config.servesConsumerProtocol) return whyOff(context.image(), 'group.version', what)
  return `${what} is not among the group.coordinator.rebalance.protocols of broker ${context.nodeId}.`
}

const whyNoShares = (context: HandlerContext): string | null =>
  whyOff(context.image(), 'share.version', 'The share protocol')

/** Returns any other handler as it is. */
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
