import { withClient as withQuietClient } from '@trimaran/client'

/** Tells the user at the terminal that a request hangs, and where to look. */
const printSilence = (request: string): void => {
  process.stderr.write(
    `No answer to ${request} yet. A cluster without a majority of its voters changes nothing; ` +
      'trimaran cluster status, or GET /healthz of a node, says what is wrong.\n',
  )
}

/** Runs `work` with a client that warns of hanging requests, and is closed afterwards. */
export const withClient: typeof withQuietClient = (options, work) =>
  withQuietClient({ ...options, onSilence: printSilence }, work)
