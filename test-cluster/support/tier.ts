/** CI has a time budget, so variants for old versions and other methods run only in other tiers. */
export const isCiTier = process.env['TRIMARAN_TIER'] === 'ci'
