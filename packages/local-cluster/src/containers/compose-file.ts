import { existsSync, readFileSync } from 'node:fs'
import { delimiter, dirname, join, resolve } from 'node:path'

const fileNames = ['compose.yaml', 'compose.yml', 'docker-compose.yaml', 'docker-compose.yml']

/**
 * Returns the directory of the file that `docker compose` would use: this directory or the nearest
 * ancestor with a compose file. Returns null if there is none or the file does not mention
 * Trimaran, so that callers can skip Docker entirely.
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
    // The file belongs to Compose, which also reads UTF-16, so search it without decoding it.
    const bytes = readFileSync(file)
    return bytes.includes('trimaran') || bytes.includes(Buffer.from('trimaran', 'utf16le'))
  } catch {
    // Compose cannot have started anything from an unreadable file.
    return false
  }
}

/**
 * Returns the words that run Compose. A machine may have only the standalone program, or only
 * Docker's plugin.
 */
export function composeProgram(): readonly string[] {
  const name = process.platform === 'win32' ? 'docker-compose.exe' : 'docker-compose'
  const directories = (process.env['PATH'] ?? '').split(delimiter).filter(each => each !== '')
  const isStandalone = directories.some(each => existsSync(join(each, name)))
  return isStandalone ? ['docker-compose'] : ['docker', 'compose']
}
