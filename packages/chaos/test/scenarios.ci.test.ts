import { Prng } from '@trimaran/common'
import { expect, test } from 'vitest'
import { runRound } from '../src/run.ts'
import { scenarios } from '../src/scenarios/index.ts'
import type { Scenario } from '../src/scenarios/scenario.ts'
import { SimulatedTarget } from './simulated-target.ts'
import { Nemesis } from '../src/nemesis.ts'
import { faults, fileFaults, isFileFault, type Fault } from '../src/faults.ts'

/** Returns the faults and waits of a scenario run against a simulated three-node cluster. */
async function played(
  scenario: Scenario,
  seed: number,
  rounds: number,
  can: readonly Fault[] = faults,
): Promise<string[]> {
  const events: string[] = []
  const nemesis = new Nemesis(new SimulatedTarget(3, 6, can), (what, node) =>
    events.push(`${what} ${node}`),
  )
  const random = new Prng(seed)
  for (let round = 0; round < rounds; round++) {
    await runRound(scenario, nemesis, random.fork(1), 6, async ms => void events.push(`${ms} ms`))
    await nemesis.healed()
    expect(nemesis.activeFaults.size).toBe(0)
  }
  return events
}

const named = (name: string): Scenario => {
  const found = scenarios.find(scenario => scenario.name === name)
  if (found === undefined) throw new Error(`no ${name}`)
  return found
}

test.each(scenarios.map(scenario => [scenario.name, scenario] as const))(
  '%s depends on its seed alone, and needs the faults that it names',
  async (_, scenario) => {
    const first = await played(scenario, 7, 8)
    expect(await played(scenario, 7, 8)).toEqual(first)
    expect(await played(scenario, 8, 8)).not.toEqual(first)
    const used = faults.filter(fault => first.some(event => event.startsWith(`${fault} `)))
    expect(used.length).toBeGreaterThan(0)
    expect([...scenario.needs, ...(scenario.wants ?? [])]).toEqual(expect.arrayContaining(used))
    // A scenario must also run without its optional faults.
    await played(scenario, 7, 8, scenario.needs)
  },
)

test('a leader is killed and started, and nothing else', async () => {
  const events = await played(named('leader-kill'), 1, 1)
  expect(events.map(event => event.replace(/\d+/, '#'))).toEqual(['kill #', '# ms', 'start #'])
  expect(events[0]?.split(' ')[1]).toBe(events[2]?.split(' ')[1])
})

test('a stranded leader is the only running node when it is killed', async () => {
  const events = await played(named('stranded-leader'), 1, 1)
  expect(events.map(event => event.replace(/\d+/, '#'))).toEqual([
    'pause #',
    'pause #',
    '# ms',
    'kill #',
    'resume #',
    'resume #',
    '# ms',
    'start #',
  ])
})

test('a blackout affects all nodes simultaneously', async () => {
  const events = await played(named('blackout'), 1, 1)
  expect(events.map(event => event.replace(/\d+/, '#'))).toEqual([
    ...Array.from({ length: 3 }, () => 'cut-power #'),
    '# ms',
    ...Array.from({ length: 3 }, () => 'start #'),
  ])
})

test('every kind of network partition is injected and healed', async () => {
  for (const [name, kinds] of [
    ['partition', ['cut', 'unplug']],
    ['one-way-partition', ['deafen', 'mute']],
    ['controller-partition', ['cut', 'unplug']],
  ] as const) {
    const events = await played(named(name), 3, 12)
    const words = events.filter(event => !event.endsWith(' ms')).map(event => event.split(' ')[0])
    expect([...new Set(words)].toSorted()).toEqual([...kinds, 'reconnect'].toSorted())
  }
})

test('a rolling restart touches every node once', async () => {
  const events = await played(named('rolling-restart'), 1, 1)
  const stopped = events.filter(event => event.startsWith('stop'))
  expect(stopped.toSorted()).toEqual(['stop 1', 'stop 2', 'stop 3'])
})

test('the operator scenario applies every file fault to one node per round, alone or after all have stopped', async () => {
  const seen = new Set<string>()
  for (let seed = 0; seed < 200; seed++) {
    const events = (await played(named('operator'), seed, 1)).filter(
      event => !event.endsWith(' ms'),
    )
    const harmed = events.filter(event => isFileFault(event.split(' ')[0]))
    expect(harmed).toHaveLength(1)
    const [harm, node] = harmed[0].split(' ')
    const at = events.indexOf(harmed[0])
    expect([`stop ${node}`, `kill ${node}`]).toContain(events[at - 1])
    expect(events[at + 1]).toBe(`start ${node}`)
    seen.add(`${harm} with ${events.length - at - 1} down`)
  }
  expect(seen).toEqual(
    new Set(fileFaults.flatMap(harm => [1, 3].map(down => `${harm} with ${down} down`))),
  )
})

test('faults that a scenario leaves active are reverted after its round', async () => {
  const careless: Scenario = {
    name: 'careless',
    words: 'forgets its targets',
    needs: ['kill', 'pause', 'cut'],
    async round({ nemesis }) {
      await nemesis.pause(1)
      await nemesis.kill(2)
      await nemesis.inject('cut', 3)
    },
  }
  // The killed node comes back last, since it has to reach the others when it starts.
  expect(await played(careless, 1, 1)).toEqual([
    'pause 1',
    'kill 2',
    'cut 3',
    'reconnect 3',
    'resume 1',
    'start 2',
  ])
})

test('a node that is killed while paused needs no resume, only a start', async () => {
  const twice: Scenario = {
    name: 'twice',
    words: 'hangs, then dies',
    needs: ['kill', 'pause'],
    async round({ nemesis }) {
      await nemesis.pause(1)
      await nemesis.kill(1)
    },
  }
  expect(await played(twice, 1, 1)).toEqual(['pause 1', 'kill 1', 'start 1'])
})
