/** The module that each thread of the pool runs. It lists all kinds of jobs, and should load little else. */
import { digestKeys, rewriteBatches } from '@trimaran/log/compaction-jobs'
import { checkBatches } from '@trimaran/protocol/check-batches'
import { serveJobs } from './serve-jobs.ts'

serveJobs([checkBatches, digestKeys, rewriteBatches])
