export * from '@trimaran/testkit/vitest-setup'
export { default } from '@trimaran/testkit/vitest-setup'
