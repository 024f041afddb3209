/**
 * Declares the re-exported part of `@jest/globals`, because Jest is not installed in this
 * repository. In a project with Jest, this package's types resolve to Jest's own.
 */
declare module '@jest/globals' {
  export const expect: (value: unknown) => unknown
}
