import { mkdirSync, mkdtempSync, writeFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { dirname, join } from 'node:path'
import { scratchDirectory } from '@trimaran/test-support/scratch'
import { expect, test } from 'vitest'
import { describeLibraries, formatNotices } from '../package/notices.ts'

const scratch = scratchDirectory()

function noticesOf(license: string | undefined, files: Record<string, string>): string {
  const library = join(mkdtempSync(join(scratch, 'project-')), 'node_modules', 'sample')
  const manifest = JSON.stringify({ name: 'sample', version: '1.0.0', license })
  mkdirSync(join(library, 'lib'), { recursive: true })
  for (const [name, text] of Object.entries({ 'package.json': manifest, 'lib/a.js': '', ...files }))
    writeFileSync(join(library, name), text)
  return formatNotices(describeLibraries([join(library, 'lib/a.js')]))
}

test.each([
  ['MIT', {}, 'has no MIT notice'],
  ['MIT', { LICENSE: '\n' }, 'has no MIT notice'],
  ['MIT', { 'lib/a.js': '// Copyright Sample\n0' }, 'has no MIT notice'],
  ['(Apache-2.0 AND BSD-3-Clause)', {}, 'has no BSD-3-Clause notice'],
  [undefined, { LICENSE: 'terms' }, 'declares no SPDX license'],
])('a library under %s with the files %j fails the build', (license, files, message) => {
  expect(() => noticesOf(license, files)).toThrow(`sample 1.0.0 ${message}`)
})

test('NOTICE files, nested licenses and copyright comments are kept', () => {
  const code = '/* unrelated */\n0\n/*!\n * Copyright Vendor\n */\n1'
  const files = { LICENSE: 'terms', NOTICE: 'credit', 'lib/COPYING': 'nested', 'lib/a.js': code }
  const notices = noticesOf('MIT', files)
  expect(notices).toMatch(/## sample 1.0.0\n\nterms.*credit.*nested.*\nCopyright Vendor\n$/s)
  expect(notices).not.toContain('unrelated')
})

test("LevelDB, Snappy and Google's varint code get notices from the installed packages", () => {
  const { resolve } = createRequire(join(import.meta.dirname, '../../package.json'))
  const libraries = describeLibraries([
    createRequire(resolve('level')).resolve('classic-level'),
    join(dirname(resolve('@bufbuild/protobuf/wire')), 'varint.js'),
  ])
  expect(Object.fromEntries(libraries.map(each => [each.name, each.notices.join()]))).toMatchObject(
    {
      LevelDB: expect.stringMatching(/The LevelDB Authors.*Redistribution and use/s),
      Snappy: expect.stringMatching(/2011, Google Inc.*Redistribution and use/s),
      '@bufbuild/protobuf': expect.stringMatching(/2008 Google Inc.*Redistribution and use/s),
    },
  )
})
