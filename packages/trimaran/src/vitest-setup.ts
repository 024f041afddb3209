export * from '@trimaran/testkit/runners/vitest-setup'
export { default } from '@trimaran/testkit/runners/vitest-setup'
