export default {
  test: { include: ['*.vitest.ts'], globalSetup: 'trimaran/vitest/setup' },
}
