import { existsSync, readFileSync } from 'node:fs'
import { dirname, join, resolve } from 'node:path'
import { textOfFile } from '@trimaran/common/text-file'

const fileNames = ['compose.yaml', 'compose.yml', 'docker-compose.yaml', 'docker-compose.yml']

/**
 * Returns the directory whose file `docker compose` would use from here: this one, or the nearest above it that has one.
 * It is null if there is none, or if the file has nothing to do with Trimaran. Then Docker need not be asked at all.
 */
export function composeDirectory(from = process.cwd()): string | null {
  for (let directory = resolve(from); ; directory = dirname(directory)) {
    const file = fileNames.map(name => join(directory, name)).find(path => existsSync(path))
    if (file !== undefined) return mentionsTrimaran(file) ? directory : null
    if (directory === dirname(directory)) return null
  }
}

function mentionsTrimaran(file: string): boolean {
  try {
    return textOfFile(readFileSync(file)).includes('trimaran')
  } catch {
    // Compose could not have started anything from a file that cannot be read.
    return false
  }
}
