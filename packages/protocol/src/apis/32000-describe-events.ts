import { api, bytes, int16, int64, nullable, string, throttleTimeMs } from '../schema.ts'

/** DescribeEvents, a private api, gives a page of the asked node's journal, the newest events first. */
export const describeEvents = api({
  key: 32_000,
  name: 'DescribeEvents',
  versions: '0',
  flexible: '0+',
  request: {
    /** The values are: metadata · node · clients. */
    stream: string,
    /** Asks for the events that began or went on between these times. */
    sinceMs: int64,
    untilMs: int64,
    /** Null asks for the first page. */
    cursor: nullable(string),
  },
  response: {
    throttleTimeMs,
    errorCode: int16,
    /** JSON lines, as in the journal's files. An event may come on several pages. */
    events: bytes,
    /** Null after the last page. A page may be empty although more follow. */
    nextCursor: nullable(string),
  },
})
