import { violated } from './violation.ts'

export interface Registered {
  readonly subject: string
  readonly version: number
  readonly id: number
  readonly schema: string
}

/** Checks the schema registry's responses, without access to its state. */
export class SchemaIdChecker {
  readonly #schemaById = new Map<number, string>()
  /** The acknowledged versions of subjects that no client deletes. */
  readonly #retained = new Map<string, Registered>()

  /** The ID of the retained version that was acknowledged last. */
  newestRetainedId: number | null = null

  /** E1, E2 */
  acknowledged(registered: Registered, isRetained: boolean): void {
    const { subject, version, id, schema } = registered
    const owner = this.#schemaById.get(id) ?? schema
    if (owner !== schema) violated('E1', `ID ${id} was given to both ${owner} and ${schema}`)
    this.#schemaById.set(id, schema)
    if (!isRetained) return
    const name = `version ${version} of ${subject}`
    const earlierId = this.#retained.get(name)?.id ?? id
    if (earlierId !== id) violated('E2', `${name} was acknowledged with IDs ${earlierId} and ${id}`)
    this.#retained.set(name, registered)
    this.newestRetainedId = id
  }

  /** E2, E3. Takes each registry's list of all versions, after the last write. */
  checkListings(listings: readonly (readonly Registered[])[]): void {
    if (new Set(listings.map(each => JSON.stringify(each))).size > 1)
      violated(
        'E3',
        `the registries disagree; they list ${listings.map(each => each.length).join(', ')} versions`,
      )
    const [listing = []] = listings
    for (const each of listing) this.acknowledged(each, false)
    for (const [name, { subject, version, id }] of this.#retained) {
      if (
        !listing.some(
          each => each.subject === subject && each.version === version && each.id === id,
        )
      )
        violated('E2', `${name}, acknowledged with ID ${id}, is lost`)
    }
  }
}
