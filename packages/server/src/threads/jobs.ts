/** The module that each thread of the pool runs. It lists all kinds of jobs, and should load little else. */
import { serveJobs } from './serve-jobs.ts'

serveJobs([])
