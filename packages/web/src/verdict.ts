import { signal } from '@preact/signals'
import type { Verdict } from '@trimaran/diagnostics/verdict'

/** What Overview has last been told. The bar shows the same, and asks by itself only on other screens. */
export const shownVerdict = signal<Verdict | undefined>(undefined)
