/**
 * npm runs `prepare` twice for a git URL, and npm 10 runs it before every `npx trimaran` in a
 * clone. A fingerprint of the inputs skips those builds, which would otherwise replace files that a
 * running cluster has not loaded yet.
 */
import { createHash } from 'node:crypto'
import {
  existsSync,
  globSync,
  mkdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs'
import { dirname, join } from 'node:path'

const inputs = [
  '{package.json,pnpm-lock.yaml}',
  'packages/*/{package.json,src/**}',
  'scripts/package/**',
]

function fingerprint(root: string): string {
  const hash = createHash('sha256')
  for (const file of globSync(inputs, { cwd: root }).toSorted()) {
    const { size, mtimeMs } = statSync(join(root, file))
    hash.update(`${file} ${size} ${mtimeMs}\n`)
  }
  return hash.digest('hex')
}

export async function unlessBuilt(
  root: string,
  options: object,
  build: () => Promise<void>,
): Promise<void> {
  const stamp = join(root, '.types/package.stamp')
  const wanted = `${fingerprint(root)} ${JSON.stringify(options)}`
  const isBuilt = existsSync(stamp) && existsSync(join(root, 'generated/main.js'))
  if (isBuilt && readFileSync(stamp, 'utf8') === wanted) return
  rmSync(stamp, { force: true })
  await build()
  mkdirSync(dirname(stamp), { recursive: true })
  writeFileSync(stamp, wanted)
}
