import { expect, test } from 'vitest'
import { hasHiddenEvidence } from '../src/health.ts'
import { viewOf } from './support/events.ts'

const view = viewOf({})

test.each([
  [{}, false],
  // Apache Kafka, and a dedicated controller, which clients cannot query.
  [{ unchecked: 'unsupported' }, false],
  [{ isResponsive: null }, false],
  [{ isResponsive: false }, true],
  [{ hasController: false }, true],
  [{ unchecked: 'unauthorized' }, true],
  [{ unchecked: 'hiddenStalls' }, true],
  [{ unchecked: 'journalUnavailable' }, true],
  [{ unchecked: 'journalTruncated' }, true],
])('a node with %j hides evidence from --check: %s', (change, expected) => {
  const nodes = view.nodes.with(1, { ...view.nodes[1], ...change })
  expect(hasHiddenEvidence({ ...view, nodes })).toBe(expected)
})

test('evidence is hidden if the quorum is not described, or if only files were read', () => {
  expect(hasHiddenEvidence({ ...view, quorum: null })).toBe(true)
  expect(hasHiddenEvidence(null)).toBe(true)
})
