/**
 * A file region does not keep its segment from being deleted or truncated until it is opened. A
 * Fetch response may wait for time slices before that, and could then not be sent.
 */
import { emptyBytes, isBytes, type ResponsePart } from '@trimaran/common'
import type { apis, ResponseOf } from '@trimaran/protocol'

export type FetchResponse = ResponseOf<typeof apis.fetch>

export const isInvalidRegion = (part: ResponsePart): boolean =>
  !isBytes(part) && part.isValid === false

/** The consumer fetches a partition without records again, from the same offset. */
export const withoutInvalidRegions = (response: FetchResponse): FetchResponse => ({
  ...response,
  responses: response.responses.map(topic => ({
    ...topic,
    partitions: topic.partitions.map(partition =>
      partition.records && isInvalidRegion(partition.records)
        ? { ...partition, records: emptyBytes }
        : partition,
    ),
  })),
})
