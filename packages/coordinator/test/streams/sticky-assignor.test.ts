import { runToCompletion } from '@trimaran/common'
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { assignTasks } from '../../src/streams/sticky-assignor.ts'

const member = (memberId, processId = memberId, tags = []) => ({
  memberId,
  processId,
  tags,
  target: new Map(),
  storedState: [],
})
const groupsOf = shapes =>
  shapes.map(([taskCount, isStateful], id) => ({ subtopologyId: `${id}`, taskCount, isStateful }))

/** Returns the members with their new targets. */
function assign(members, groups, standbys) {
  const targets = runToCompletion(assignTasks(members, groups, standbys))
  return members.map(each => ({ ...each, target: targets.get(each.memberId) }))
}

const tasksOf = ({ target }, role) =>
  [...target].flatMap(([key, partitions]) =>
    key.startsWith(role) ? partitions.map(each => `${key.split(' ')[1]}_${each}`) : [],
  )

const shapes = fc.array(fc.tuple(fc.integer({ min: 1, max: 9 }), fc.boolean()), { maxLength: 4 })
const processIds = fc.array(fc.integer({ min: 0, max: 4 }), { minLength: 1, maxLength: 9 })

test('assignments are complete, balanced and sticky, and no process has a task twice', async () => {
  const property = fc.property(
    shapes,
    processIds,
    fc.nat(2),
    fc.nat(),
    (shape, ids, standbys, pick) => {
      const groups = groupsOf(shape)
      const check = members => {
        const loads = members.map(each => tasksOf(each, 'active').length)
        expect(Math.max(...loads) - Math.min(...loads)).toBeLessThanOrEqual(1)
        const processCount = new Set(members.map(each => each.processId)).size
        for (const { subtopologyId, taskCount, isStateful } of groups)
          for (let partition = 0; partition < taskCount; partition++) {
            const owners = role =>
              members.filter(each => tasksOf(each, role).includes(`${subtopologyId}_${partition}`))
            const processes = [...owners('active'), ...owners('standby')].map(
              each => each.processId,
            )
            expect([
              owners('active').length,
              owners('standby').length,
              new Set(processes).size,
            ]).toEqual([1, isStateful ? Math.min(standbys, processCount - 1) : 0, processes.length])
          }
        return members
      }
      const actives = members => members.map(each => tasksOf(each, 'active'))
      const first = check(
        assign(
          ids.map((id, index) => member(`m${index}`, `p${id}`)),
          groups,
          standbys,
        ),
      )
      expect(actives(assign(first.toReversed(), groups, standbys).reverse())).toEqual(
        actives(first),
      )
      // A new member only takes tasks, and a leaving one only gives its own.
      const grown = check(assign([...first, member('new')], groups, standbys))
      for (const [index, before] of actives(first).entries())
        expect(before).toEqual(expect.arrayContaining(actives(grown)[index]))
      const rest = grown.toSpliced(pick % grown.length, 1)
      const shrunk = check(assign(rest, groups, standbys))
      for (const [index, before] of actives(rest).entries())
        expect(actives(shrunk)[index]).toEqual(expect.arrayContaining(before))
    },
  )
  await fc.assert(property, { seed: 1071, numRuns: 300 })
})

test('tasks spread over processes before threads, and each subtopology over the members', () => {
  const threads = ['a1', 'a2', 'b1', 'b2'].map(id => member(id, id[0]))
  expect(assign(threads, groupsOf([[2, true]]), 0).map(each => tasksOf(each, 'active'))).toEqual([
    ['0_0'],
    [],
    ['0_1'],
    [],
  ])
  for (const each of assign(
    threads,
    groupsOf([
      [4, true],
      [4, false],
    ]),
    0,
  ))
    expect(tasksOf(each, 'active').map(name => name[0])).toEqual(['0', '1'])
})

test('a standby is in another zone than its active task, also if the tags are set later', () => {
  const zones = ['x', 'x', 'x', 'y']
  const groups = groupsOf([[12, true]])
  const untagged = assign(
    zones.map((_, index) => member(`m${index}`)),
    groups,
    1,
  )
  const members = assign(
    untagged.map((each, index) => ({ ...each, tags: [zones[index]] })),
    groups,
    1,
  )
  const inZone = (zone, role) =>
    members
      .filter(({ tags }) => tags[0] === zone)
      .flatMap(each => tasksOf(each, role))
      .sort()
  expect([inZone('y', 'standby'), inZone('x', 'standby')]).toEqual([
    inZone('x', 'active'),
    inZone('y', 'active'),
  ])
})

test('a large assignment yields often', () => {
  const members = Array.from({ length: 1000 }, (_, index) => member(`m${index}`, `p${index >> 2}`))
  const groups = groupsOf(Array.from({ length: 20 }, () => [1000, true]))
  expect([...assignTasks(members, groups, 2)].length).toBeGreaterThan(500)
})
