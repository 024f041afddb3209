/** Runs before every test file. It fails a test during which a node had an internal error. */
import './source-resolution.ts'
import { subscribe, unsubscribe } from 'node:diagnostics_channel'
import { afterAll, aroundAll, beforeEach, expect } from 'vitest'
import { checkLogRecord, stopWatchingLogs, takeInternalErrors } from './internal-errors.ts'
import { stopLeftovers } from './leftovers.ts'
import { releasePorts } from './ports.ts'

const channel = 'trimaran:internal-error'
const onError = record => checkLogRecord(record.msg, record)
subscribe(channel, onError)

function check(): void {
  const errors = takeInternalErrors()
  if (errors.length > 0)
    expect.fail(
      `A node had an internal error. If the test provokes it, call allowInternalErrors.\n${errors.join('\n')}`,
    )
}

let runningCount = 0

beforeEach(({ onTestFinished }) => {
  runningCount++
  // These hooks run in reverse order, so this one also covers the shutdown of the test's clusters.
  // An error cannot be attributed to one of several concurrent tests, so the last of them fails.
  onTestFinished(() => {
    if (--runningCount === 0) check()
  })
})

afterAll(check)

// Unlike `afterAll`, this also runs if one of the file's own hooks fails.
aroundAll(async runFile => {
  try {
    await runFile()
  } finally {
    unsubscribe(channel, onError)
    try {
      stopLeftovers()
    } finally {
      stopWatchingLogs()
      releasePorts()
    }
  }
})
