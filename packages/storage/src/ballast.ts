/**
 * A file that reserves disk space, which can be released when another program has filled the
 * volume.
 */
export interface Ballast {
  /** Synchronously frees part of it. Returns false if nothing is left. */
  release(): boolean
  /** Regrows it in the background, if the volume has enough free space. */
  restore(): void
}
