import { withClient as withQuietClient } from '@trimaran/client'

/** Called once, for the client's first slow request. */
const warnOfSlowRequest = (request: string): void => {
  process.stderr.write(
    `No response to ${request} yet. The cluster may be busy, be waiting for a replica, or have ` +
      'lost its quorum; check trimaran cluster status, or GET /healthz on a node.\n',
  )
}

/** Runs `work` with a client that warns about slow requests, then closes the client. */
export const withClient: typeof withQuietClient = (options, work) =>
  withQuietClient({ ...options, onSilence: warnOfSlowRequest, avoidsIsolatedBrokers: true }, work)
