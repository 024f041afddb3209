/** The ShareFetch and ShareAcknowledge handlers. The built package loads this on first use. */
export { serveShareAcknowledge } from './share/serve-share-acknowledge.ts'
export { serveShareFetch } from './share/serve-share-fetch.ts'
