/** Adds a paragraph to an error's message, behind the first one. Runners print the stack, so it gets it as well. */
export function amend(error: Error, paragraph: string): Error {
  const { message, stack } = error
  const [first, ...rest] = message.split('\n\n')
  error.message = [first, paragraph, ...rest].join('\n\n')
  if (stack !== undefined) error.stack = stack.replace(message, () => error.message)
  return error
}
