import { expect, test } from 'vitest'
import { Ledger } from '../src/lab/ledger.ts'

function read(ledger, log) {
  for (let offset = ledger.position; offset < log.length; offset++)
    ledger.recordFound(log[offset], offset)
  ledger.onReachedEnd()
}

const acknowledge = (ledger, log) =>
  log.forEach((number, offset) => ledger.recordAcknowledged(number, offset))

test('a record is lost only when another one has been read in its place', () => {
  const ledger = new Ledger()
  acknowledge(ledger, [1, 2, 3])
  read(ledger, [1])
  expect(ledger.counts).toEqual({ acknowledged: 3, lost: 0, duplicated: 0 })
  read(ledger, [1, 7, 8])
  expect(ledger.counts.lost).toBe(2)
})

test('a record that was read before an unclean election is lost after it', () => {
  const ledger = new Ledger()
  acknowledge(ledger, [1, 2, 3])
  read(ledger, [1, 2, 3])
  ledger.rewind()
  read(ledger, [1, 2, 9])
  expect(ledger.counts.lost).toBe(1)
})

test('a record that is stored twice is counted, and is not lost', () => {
  const ledger = new Ledger()
  ledger.recordAcknowledged(1, 1)
  read(ledger, [1, 1])
  expect(ledger.counts).toEqual({ acknowledged: 1, lost: 0, duplicated: 1 })
})

test('old losses stay counted, once, when only the newest records are read again', () => {
  const ledger = new Ledger(2)
  acknowledge(ledger, [1, 2, 3, 4, 5, 6])
  const log = [9, 2, 3, 4, 5, 8]
  read(ledger, log)
  ledger.rewind()
  expect(ledger.position).toBe(4)
  read(ledger, log)
  expect(ledger.counts.lost).toBe(2)
})

test('what retention has removed is not lost', () => {
  const ledger = new Ledger()
  acknowledge(ledger, [1, 2, 3])
  ledger.setLogStartOffset(2)
  read(ledger, [1, 2, 3])
  expect(ledger.counts.lost).toBe(0)
})

test('a record beyond the end of the log is lost once a later record has been read', () => {
  const ledger = new Ledger()
  acknowledge(ledger, [1, 2, 3, 4, 5])
  read(ledger, [1])
  expect([ledger.counts.lost, ledger.lastAuditedId]).toEqual([0, 1])
  expect(ledger.findReplacement(1)).toBeUndefined()
  ledger.recordAcknowledged(6, 1)
  read(ledger, [1, 6])
  expect([ledger.counts.lost, ledger.lastAuditedId]).toEqual([4, 6])
  expect(ledger.findReplacement(1)).toEqual({ offset: 1, acknowledgedId: 2, foundId: 6 })
  expect(ledger.findReplacement(3)).toBeUndefined()
})

test("a user's record with a high order number does not make pending records lost", () => {
  const ledger = new Ledger()
  ledger.recordAcknowledged(1, 1)
  read(ledger, [999])
  expect([ledger.counts.lost, ledger.lastAuditedId]).toEqual([0, 0])
})

test('a recreated topic keeps the counts, and its predecessor is not lost', () => {
  const ledger = new Ledger()
  acknowledge(ledger, [1, 2, 3])
  read(ledger, [1, 2, 9])
  ledger.restart()
  ledger.recordAcknowledged(10, 0)
  read(ledger, [10])
  expect(ledger.counts).toEqual({ acknowledged: 4, lost: 1, duplicated: 0 })
  expect(ledger.lastAuditedId).toBe(10)
})
