/** To see a bug found, select its version: `APP=swallowedSendError npx vitest run bugs`. */
import { test } from 'trimaran/vitest'
import { buggy, fixed } from './versions.ts'

const versions = { ...fixed, ...buggy }
const name = process.env['APP'] ?? 'billing'
const body = versions[name]
if (body === undefined) throw new Error(`APP must be one of ${Object.keys(versions).join(', ')}`)

// These applications run in the test's process, and have no database server.
test.underFaults(
  name,
  {
    except: [
      'scale-out',
      'dependency-outage',
      'produce-outage',
      'rolling-restart',
      'transaction-timeout',
    ],
  },
  body,
)
