import { existsSync, readFileSync } from 'node:fs'
import { productVersion } from '@trimaran/common/tool'

/**
 * Returns the version with the commit as build metadata, as in `1.2.3+62c014b3`, so that scripts
 * still get one word that is a semantic version. Only the built package records a commit.
 */
export function buildVersion(): string {
  const file = `${import.meta.dirname}/commit.txt`
  const commit = existsSync(file) ? readFileSync(file, 'utf8').slice(0, 8) : ''
  return commit === '' ? productVersion : `${productVersion}+${commit}`
}
