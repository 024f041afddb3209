/**
 * Multiple log directories. A node loads this code as a lazy feature, so `recovery-plan.ts`, which
 * it loads with `import()`, must not import it directly (see `scripts/package/lazy-features.ts`).
 */
export { readGenerationFile } from '@trimaran/log/generation-file'
