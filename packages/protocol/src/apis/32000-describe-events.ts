import { api, bytes, int16, int64, nullable, string, throttleTimeMs } from '../schema.ts'

/**
 * DescribeEvents, a private API, returns a page of the node's event journal (its on-disk history of
 * cluster events), newest first.
 */
export const describeEvents = api({
  key: 32_000,
  name: 'DescribeEvents',
  versions: '0',
  flexible: '0+',
  request: {
    /** The category of events to read: `metadata`, `node` or `clients`. */
    stream: string,
    /** Selects the events that started or were ongoing between these times. */
    sinceMs: int64,
    untilMs: int64,
    /** Null for the first page. */
    cursor: nullable(string),
  },
  response: {
    throttleTimeMs,
    errorCode: int16,
    /** JSON lines, as in the journal files. An event may appear on several pages. */
    events: bytes,
    /** Null after the last page. A page may be empty although more follow. */
    nextCursor: nullable(string),
  },
})
