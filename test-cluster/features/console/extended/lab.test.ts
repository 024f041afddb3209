import { expect, test } from 'vitest'
import { allocatePorts } from '@trimaran/test-support/ports'
import { startLab } from '../support/lab.ts'
import { launch, Viewer } from '../viewer.ts'

test(
  'a student kills the leader with a click, and nothing is lost',
  { timeout: 180_000 },
  async () => {
    await using lab = await startLab(await allocatePorts())
    await using browser = await launch()
    const stranger = await fetch(new URL('/api/v1/actions/lab-act', lab.link), {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify({ input: { action: 'kill', node: 1 } }),
    })
    expect(stranger.status).toBe(401)
    const viewer = await Viewer.at(browser, lab.link)
    await viewer.click('Lessons')
    await viewer.click('1. Leader failover')
    await viewer.click(/^Kill node \d$/)
    await viewer.sees('Another replica from the ISR is now the leader')
    expect(await viewer.faults('lab')).toEqual([])
    await viewer.click(/^Start node \d$/)
    await viewer.sees(/In this lesson none of [\d,]+ acknowledged records was lost/)
    await viewer.click('See what happened')
    await viewer.sees(/The lab killed node \d/)
    const { code, stdout, left } = await lab.end()
    expect(stdout).toMatch(/\d+ records acknowledged, 0 lost, 0 duplicated/)
    expect({ code, left }).toEqual({ code: 0, left: [] })
  },
)
