export { CachedFiles } from './cached-files.ts'
export { RangeVerifier } from './range-verifier.ts'
export { ResponseSender } from './response-sender.ts'
export { loadAccept, loadSystemCalls, type SystemCalls } from './system-calls.ts'
