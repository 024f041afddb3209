export { RangeVerifier } from './range-verifier.ts'
export { ResponseSender } from './response-sender.ts'
export { loadSendfile } from './sendfile.ts'
