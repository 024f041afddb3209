/** Requests of the console and the registry. The built package loads this on first use. */
export { InProcessRequests } from './in-process/in-process-requests.ts'
