/** A file that takes up room, so that there is some to give when another program has filled the volume. */
export interface Ballast {
  /** Frees a part of it before it returns. Returns false if nothing is left. */
  release(): boolean
  /** Grows it back in the background, if the volume has room to spare. */
  restore(): void
}
