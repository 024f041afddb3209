/** Runs `trimaran start` without loading the definitions of the other commands. */
import { emptyProgram, execute } from './program/execute.ts'
import { start } from './program/start.ts'

export function run(argv: readonly string[]): Promise<number> {
  const program = emptyProgram()
  start.addTo(program)
  return execute(() => program.parseAsync(argv.slice(2), { from: 'user' }))
}
