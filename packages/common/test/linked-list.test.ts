import { expect, test } from 'vitest'
import { LinkedList } from '../src/collections/linked-list.ts'
import { Prng } from '../src/ports/prng.ts'

test.each([1, 2, 3])('a list keeps the same order as a Set (seed %i)', seed => {
  const random = new Prng(seed)
  const list = new LinkedList<number>()
  const model = new Set([0, 1, 2, 3, 4])
  const nodes = [...model].map(value => list.push(value))
  for (let step = 0; step < 500; step++) {
    const value = random.uint32() % nodes.length
    const action = random.uint32() % 20
    model.delete(value)
    if (action === 0) {
      list.clear()
      model.clear()
    } else if (action < 9) list.remove(nodes[value])
    else {
      list.moveToEnd(nodes[value])
      model.add(value)
    }
    expect([list.toArray(), list.size, list.first]).toEqual([[...model], model.size, [...model][0]])
  }
})

test('a removed node keeps no other node alive', () => {
  const list = new LinkedList<number>()
  const [, middle] = [1, 2, 3].map(value => list.push(value))
  list.remove(middle)
  expect(middle).toEqual({ value: 2, list: null, previous: null, next: null })
})
