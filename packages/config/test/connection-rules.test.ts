import { setImmediate } from 'node:timers/promises'
import { emptyImage } from '@trimaran/metadata'
import { collectGarbage } from '@trimaran/runtime/heap-memory'
import { expect, test } from 'vitest'
import { connectionRules } from '../src/limits/connection-rules.ts'

test('the current rules do not retain the metadata images of earlier rules', async () => {
  let image = emptyImage
  const config = { nodeId: 1, properties: new Map([['max.connections', '7']]), listeners: [] }
  const rules = connectionRules(
    config,
    () => image,
    () => {},
  )
  const images = Array.from({ length: 10 }, () => {
    image = { ...emptyImage, clientQuotas: new Map() }
    rules()
    return new WeakRef(image)
  })
  const retainedCount = async () => {
    await setImmediate()
    await collectGarbage('regular')
    return images.filter(each => each.deref() !== undefined).length
  }
  // V8 itself can hold an object for a moment, such as during a background compilation.
  await expect.poll(retainedCount).toBe(1)
  expect(rules().broker.count).toBe(7)
})
