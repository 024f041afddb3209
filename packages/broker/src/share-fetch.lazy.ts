/** The ShareFetch handler. The built package loads this on first use. */
export { serveShareFetch } from './api/serve-share-fetch.ts'
