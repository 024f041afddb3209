/** Entry point of the thread that `RangeVerifier` starts. */
import { serveJobs } from '@trimaran/runtime/threads/serve-jobs'
import { verifyRange } from './verify-job.ts'

serveJobs([verifyRange])
