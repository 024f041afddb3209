/**
 * DescribeEvents v0, a private API: returns a page of this node's event journal (its record of
 * elections, failures and other cluster events). It works without a quorum or a controller.
 *
 * It is never denied, but omits what the caller may not see (`access/visible-events.ts`).
 */
import { serializeEvent, journalStreams } from '@trimaran/journal/file-format'
import { errorCodes, privateApis, type ResponseOf } from '@trimaran/protocol'
import { utf8 } from '@trimaran/protocol/sasl/encodings'
import { checkedByHandler } from '../access/rules.ts'
import { visibleEvents } from '../access/visible-events.ts'
import type { AdminContext } from '../dispatch/context.ts'
import { handler } from '../dispatch/handler.ts'

/** The formats of the opaque paging cursors that `ReadEvents` returns. */
const cursorPattern = /^(r\d{1,15}|stored|\d{1,15}:\d{1,15})$/

export const describeEvents = handler({
  api: privateApis.describeEvents,
  versions: { min: 0, max: 0 },
  access: checkedByHandler,
  handle: async (request, context: AdminContext) => {
    const stream = journalStreams.find(each => each === request.stream)
    if (stream === undefined || !cursorPattern.test(request.cursor ?? 'stored'))
      return failed(request, errorCodes.INVALID_REQUEST)
    const page = await context.readEvents({ ...request, stream })
    const lines = visibleEvents(page.events, context.caller).map(serializeEvent)
    const events = utf8(lines.join(''))
    return { errorCode: errorCodes.NONE, events, nextCursor: page.cursor }
  },
  errorResponse: failed,
})

function failed(
  _request: unknown,
  errorCode: number,
): ResponseOf<typeof privateApis.describeEvents> {
  return { errorCode, events: new Uint8Array(), nextCursor: null }
}
