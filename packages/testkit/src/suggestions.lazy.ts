/** Suggestions for misspelled names. In the built package, they come with the config tables. */
export { findClosestMatch } from '@trimaran/config/known-keys'
