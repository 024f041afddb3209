import { signal } from '@preact/signals'
import type { HealthVerdict } from '@trimaran/diagnostics/verdict'

/**
 * The cluster status last received by Overview. The navigation bar shows it too, and polls for it
 * only on other screens.
 */
export const currentHealthVerdict = signal<HealthVerdict | undefined>(undefined)
