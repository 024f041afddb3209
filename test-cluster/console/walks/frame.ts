import { expect } from 'vitest'
import { walk } from '../walk.ts'

walk('an address that leads nowhere says so', async ({ viewer }) => {
  await viewer.open('#/nowhere/%')
  await viewer.sees('Nothing has this address')
  expect(await viewer.faults('nowhere')).toEqual([])
})
