import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { readSpec, SpecSweep } from '@trimaran/testkit/runners/command/spec-sweep'

const program = join(import.meta.dirname, 'rebalancing-sink.ts')

test.for([
  ['once', 'passed'],
  ['again alone', 'failed'],
])(
  'an error under overload that occurs %s is %s',
  { timeout: 120_000 },
  async ([kind, outcome]) => {
    const directory = mkdtempSync(join(tmpdir(), 'trimaran-overload-'))
    onTestFinished(() => rmSync(directory, { recursive: true }))
    const marker = join(directory, 'fails')
    const spec = {
      env: { MARKER: marker },
      reset: kind === 'once' ? 'sleep 2; ! rm "$MARKER"' : 'sleep 2; ! test -e "$MARKER"',
      input: { topic: 'orders', count: 3 },
      expect: {
        command: ['cat', '$TEST_DIR/ids'],
        guarantee: 'at-least-once',
        match: { line: 'value.id' },
      },
    }
    let attempts = 0
    const reports = await new SpecSweep(readSpec('spec.json', JSON.stringify(spec)), {
      command: [process.execPath, program],
      only: ['aborted-input', 'unreplicated-write'],
      scenarios: [],
      jobs: 2,
      signal: new AbortController().signal,
      rerun: String,
      onReport: () => {},
      onStatus: (fault, status) => {
        if (fault === null || !status.includes('reset command') || ++attempts > 1) return
        writeFileSync(marker, '')
        Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 800)
      },
    }).run()
    expect(reports.find(({ fault }) => fault === 'aborted-input')).toMatchObject({
      outcome,
      message: expect.stringContaining('MARKER'),
    })
    expect(attempts).toBe(kind === 'once' ? 4 : 2)
  },
)
