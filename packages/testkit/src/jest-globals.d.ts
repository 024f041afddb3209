/**
 * The part of `@jest/globals` that is passed on. It comes with Jest, which is not installed in this repository. Where
 * Jest is installed, the types of this package lead to Jest's own.
 */
declare module '@jest/globals' {
  export const expect: (value: unknown) => unknown
}
