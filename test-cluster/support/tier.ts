/** CI has 45 minutes for everything, so tests that repeat themselves for old versions or other ways do that elsewhere. */
export const isCiTier = process.env['TRIMARAN_TIER'] === 'ci'
