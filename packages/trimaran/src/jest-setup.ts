export * from '@trimaran/testkit/runners/jest-setup'
export { default } from '@trimaran/testkit/runners/jest-setup'
