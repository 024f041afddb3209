import { readFileSync } from 'node:fs'
import { decodeTextFile } from '@trimaran/common/text-file'
import { badConfig, type ConfigNotice } from '../notices.ts'

const key = 'broker.rack.file'

/** Sets `broker.rack` to the contents of `broker.rack.file`. */
export function readRackFile(properties: Map<string, string>): ConfigNotice[] {
  const path = properties.get(key) ?? ''
  if (path === '') return []
  if ((properties.get('broker.rack') ?? '') !== '')
    throw badConfig(`broker.rack and ${key} are both set; keep one of them`)
  const rack = read(path)
  if (rack.includes('\n')) throw badConfig(`${key}: ${path} has several lines; keep only the rack`)
  // Kubernetes writes an empty file for a label that is missing.
  if (rack === '')
    return [
      { level: 'warn', message: `${key} is empty, so the node has no rack`, fields: { path } },
    ]
  properties.set('broker.rack', rack)
  return []
}

function read(path: string): string {
  let bytes: Uint8Array
  try {
    bytes = readFileSync(path)
  } catch (error) {
    throw badConfig(`${key}: cannot read ${path} (${(error as NodeJS.ErrnoException).code})`)
  }
  return decodeTextFile(bytes, `${key}: ${path}`, badConfig).trim()
}
