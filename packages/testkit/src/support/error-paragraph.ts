/**
 * Inserts a paragraph after the first paragraph of an error's message. The stack is updated too,
 * because test runners print it.
 */
export function addErrorParagraph(error: Error, paragraph: string): Error {
  const { message, stack } = error
  const [first, ...rest] = message.split('\n\n')
  error.message = [first, paragraph, ...rest].join('\n\n')
  if (stack !== undefined) error.stack = stack.replace(message, () => error.message)
  return error
}
