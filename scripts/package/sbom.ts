import type { Manifest } from './manifest.ts'
import { type Library, npmPurl } from './notices.ts'

export const sbomFileName = 'sbom.cdx.json'

const component = (name: string, version: string, purl = npmPurl(name, version)) => ({
  type: 'library',
  'bom-ref': purl,
  name,
  version,
  purl,
})

const declared = (versions: Manifest['dependencies'], scope: 'required' | 'optional') =>
  Object.entries(versions ?? {}).map(([name, version]) => ({ ...component(name, version), scope }))

/**
 * Returns a CycloneDX software bill of materials, with the bundled libraries and the direct
 * dependencies. It has no timestamp or serial number, so that builds are reproducible.
 */
export function buildSbom(manifest: Manifest, bundled: readonly Library[]) {
  const product = {
    ...component('trimaran', manifest.version),
    type: 'application',
    licenses: [{ expression: 'Apache-2.0' }],
  }
  const components = [
    ...bundled.map(({ name, version, purl, license }) => ({
      ...component(name, version, purl),
      scope: 'required',
      licenses: [{ expression: license }],
      properties: [{ name: 'trimaran:bundled', value: 'true' }],
    })),
    ...declared(manifest.dependencies, 'required'),
    ...declared(manifest.optionalDependencies, 'optional'),
  ]
  return {
    bomFormat: 'CycloneDX',
    specVersion: '1.6',
    version: 1,
    metadata: { component: product },
    components,
    dependencies: [{ ref: product.purl, dependsOn: components.map(({ purl }) => purl) }],
  }
}

export type Sbom = ReturnType<typeof buildSbom>
