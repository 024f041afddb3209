import { pbkdf2 } from 'node:crypto'
import { promisify } from 'node:util'
import type { SaltPassword } from '@trimaran/protocol/sasl'

const keyBytes = { sha256: 32, sha512: 64 }

/** Runs one PBKDF2 at a time, because disk I/O shares the libuv thread pool. */
export function sequentialPasswordSalter(): SaltPassword {
  let last: Promise<unknown> = Promise.resolve()
  return (algorithm, password, salt, iterations) => {
    const run = () => promisify(pbkdf2)(password, salt, iterations, keyBytes[algorithm], algorithm)
    const salted = last.then(run, run)
    last = salted
    return salted
  }
}
