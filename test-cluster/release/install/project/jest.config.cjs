module.exports = { testMatch: ['**/*.jest.cjs'], globalSetup: 'trimaran/jest/setup' }
