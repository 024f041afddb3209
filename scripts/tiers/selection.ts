/** Resolves the names on the command line to stages and test files. */
import { listProjectFiles, listTestFiles } from './projects.ts'
import { type CommandStage, projectOf, stages, type TestStage, type Tier } from './stages.ts'

export type SelectedTests = TestStage & { readonly files: string[] }
export type SelectedStage = CommandStage | SelectedTests

/** Returns all stages of a tier. A test file runs in the last stage whose pattern matches it. */
export function stagesOf(tier: Tier): SelectedStage[] {
  const ofTier = stages.filter(
    stage => stage.tier === tier || (tier === 'test' && stage.tier === 'check'),
  )
  const stageOf = (file: string) =>
    ofTier.findLast(stage => 'pattern' in stage && stage.pattern.test(file))
  return ofTier.map(stage => {
    if ('command' in stage) return stage
    const files = listProjectFiles(projectOf[stage.tier]).filter(file => stageOf(file) === stage)
    return { ...stage, files }
  })
}

/** A name is a stage, or else a folder, a file without its suffixes, a path or a glob pattern. */
export function select(tier: Tier, names: readonly string[]): SelectedStage[] {
  const all = stagesOf(tier)
  if (names.length === 0) return all
  const filters = names.filter(name => !all.some(stage => stage.name === name)).map(toFilter)
  return all.flatMap(stage => {
    if (names.includes(stage.name)) return [stage]
    if ('command' in stage) return []
    const files = stage.files.filter(file => filters.some(matches => matches(file)))
    return files.length === 0 ? [] : [{ ...stage, files }]
  })
}

/** Identifies a command or a test file in the output of `.ci/run --list`. */
export const toJobName = (tier: Tier, stage: string, file: string | null): string =>
  file === null ? `${tier} ${stage}` : `${tier} ${stage} ${file}`

export function restrictToJobs(
  tier: Tier,
  selected: readonly SelectedStage[],
  jobs: ReadonlySet<string>,
): SelectedStage[] {
  return selected.flatMap((stage): SelectedStage[] => {
    if ('command' in stage) return jobs.has(toJobName(tier, stage.name, null)) ? [stage] : []
    const files = stage.files.filter(file => jobs.has(toJobName(tier, stage.name, file)))
    return files.length === 0 ? [] : [{ ...stage, files }]
  })
}

function toFilter(name: string): (file: string) => boolean {
  const path = name.replaceAll('\\', '/').replaceAll(/^\.\/|\/$/g, '')
  if (!path.includes('*'))
    return file => [`/${path}/`, `/${path}.`].some(part => `/${file}/`.includes(part))
  const matched = listTestFiles({ include: [path] })
  return file => matched.includes(file)
}
