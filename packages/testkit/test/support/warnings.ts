import { onTestFinished, vi } from 'vitest'

/** Returns a function that gives the warnings since its last call. */
export function watchWarnings(): () => string[] {
  const texts: string[] = []
  const spy = vi
    .spyOn(process, 'emitWarning')
    .mockImplementation(text => void texts.push(String(text)))
  onTestFinished(() => spy.mockRestore())
  return () => texts.splice(0)
}
