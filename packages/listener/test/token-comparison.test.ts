import { readFileSync } from 'node:fs'
import { SimClock } from '@trimaran/common/testing/sim-clock'
import { loadConfig } from '@trimaran/config/server-config'
import {
  collectVerdicts,
  compareVerdicts,
  comparisonSettings,
  expiredSession,
  intendedDifferences,
  listenerNames,
  startProvider,
  verdictsPath,
} from '@trimaran/test-support/listener/token-comparison'
import { scratchDirectory } from '@trimaran/test-support/scratch'
import { expect, onTestFinished, test } from 'vitest'
import { openTokenVerifier } from '../src/oauth/token-verifier.ts'

const directory = scratchDirectory()

test("tokens get the verdicts and principals recorded from Kafka with Strimzi's plugin", async () => {
  const listeners = listenerNames.map(name => `${name}://:0`).join()
  const overrides = { ...comparisonSettings(await startProvider(directory)), listeners }
  const clock = Object.assign(new SimClock(), { wallMs: Date.now })
  const verifiers = new Map()
  for (const [name, { mechanisms }] of loadConfig({ overrides }).sasl) {
    const { verify, close } = await openTokenVerifier(mechanisms[0].bearer, clock, () => {})
    onTestFinished(close)
    verifiers.set(name, verify)
  }
  const verdicts = await collectVerdicts(async (listener, token) => {
    const { user = null, expiresAtMs } = await verifiers.get(listener)(token)
    return expiresAtMs < Date.now() ? expiredSession : user
  })
  const recorded = readFileSync(verdictsPath, 'utf8')
  expect(compareVerdicts(recorded, verdicts)).toEqual(intendedDifferences)
})
