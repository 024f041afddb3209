/** The ShareFetch and ShareAcknowledge handlers. The built package loads this on first use. */
export { serveShareAcknowledge } from './api/serve-share-acknowledge.ts'
export { serveShareFetch } from './api/serve-share-fetch.ts'
