export * from '@trimaran/testkit/jest-setup'
export { default } from '@trimaran/testkit/jest-setup'
