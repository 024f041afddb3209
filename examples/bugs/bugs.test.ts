/** To see a bug found, select its version: `APP=swallowedSendError npx vitest run bugs`. */
import { test } from 'trimaran/vitest'
import { buggy, fixed } from './versions.ts'

const versions = { ...fixed, ...buggy }
const name = process.env['APP'] ?? 'billing'
const body = versions[name]
if (body === undefined) throw new Error(`APP must be one of ${Object.keys(versions).join(', ')}`)

test.underFaults(name, body)
