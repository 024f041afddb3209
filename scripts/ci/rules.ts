/** What `--changed` cannot derive from the code. `scripts/test/changed.ci.test.ts` checks it. */

/** These can affect any test. So can every file that no other rule or reference explains. */
export const infrastructure =
  /^(\.ci\/|scripts\/(ci|tiers)\/|scripts\/bootstrap\.mjs|test-support\/src\/(setup|reset-worker|source-resolution|internal-errors|leftovers)\.ts|(vitest\.config\.ts|package(-lock)?\.json|pnpm-[\w-]+\.yaml|\.npmrc|\.gitattributes)$)|^(scripts|test-cluster|test-support|examples)\/package\.json$/

/** If no test reads one of these, the checks alone cover it. */
export const coveredByChecks =
  /\.md$|^(docs|\.github|examples\/ci)\/|(^|\/)tsconfig[\w.]*\.json$|^(\.ox\w+rc\.json|\.gitignore|scripts\/knip\.jsonc)$/

/**
 * A path template in `mutation.ts` matches every file of the packages, so the simulator appears to
 * read their tests. Only the tests of the mutations do.
 */
export const readsNoPackageTests = /^test-cluster\/simulation\/(?!sim\/mutations\/)/

const packageInputs = String.raw`^packages/[^/]+/(src/|bin/|package\.json)|^scripts/package/`

/** Tests that use the built package or the image, and tests that inspect other tests. */
export const declaredInputs: readonly { readonly readers: RegExp; readonly inputs: RegExp }[] = [
  {
    readers: /^test-cluster\/(release|performance\/startup)\/.*\.test\.ts$/,
    inputs: new RegExp(packageInputs),
  },
  { readers: /^test-cluster\/release\/install\/.*\.test\.ts$/, inputs: /^(LICENSE|\.yarnrc)$/ },
  {
    readers: /^test-cluster\/support\/docker\.ts$/,
    inputs: new RegExp(String.raw`${packageInputs}|^deploy/[^/]+$|^deploy/secure/|^\.?docker`),
  },
  { readers: /^test-cluster\/support\/apache\.ts$/, inputs: /^scripts\/apache-kafka\// },
  { readers: /^scripts\/test\/(bounds|tiers)\.test\.ts$/, inputs: /\.test\.ts$/ },
  { readers: /^scripts\/test\/release\./, inputs: /^(CHANGELOG\.md|scripts\/release\/)/ },
]

export interface Feature {
  /** The paths of the tests that are about the feature. They always run. */
  readonly tests: RegExp
  /** Code that can use the feature contains this. */
  readonly usage: RegExp
}

const registry: Feature = { tests: /registry|schema/, usage: /registry|schema/i }

/**
 * Every node can load these packages, so imports alone would select almost every test. However,
 * their code runs only on request, and the broker does not depend on it.
 */
export const features: Readonly<Record<string, Feature>> = {
  registry,
  schema: registry,
  console: {
    tests: /^(?!packages\/kafka-scripts).*\b(console|web)\b/,
    usage: /(?<!kafka-)console(?![.-](log|error|consumer|producer))|\/api\/|registry/i,
  },
  web: {
    tests: /^packages\/(web|console)\/|\/console\/screens|page-budget/,
    usage: /assets|chromium/,
  },
  cli: { tests: /^packages\/cli\/|\/startup\//, usage: /./ },
}

/** The tools that `.ci/run` installs, and the text by which test code shows that it needs one. */
export const tools: Readonly<Record<string, RegExp>> = {
  // The scripts of the release fixtures run kcat.
  kcat: /'kcat'|\bTRIMARAN_RELEASED\b/,
  chromium: /'chromium'/,
  wine: /\bwine64\b/,
  docker: /\bhasDocker\b/,
  go: /\bbuildGoPrograms\b/,
  helm: /'helm'/,
  kafka: /TRIMARAN_APACHE_KAFKA/,
  ps: /'ps'/,
}
