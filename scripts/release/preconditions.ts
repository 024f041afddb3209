import { spawnSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { manifestIn } from '../package/manifest.ts'

/** The files that repeat the version of package.json, and where they do. */
export const versionPatterns: Readonly<Record<string, RegExp>> = {
  'CHANGELOG.md': /(?<=^## )\d\S*/m,
  'deploy/docker-compose.yml': /(?<=image: trimaran:)\S+/g,
  'deploy/helm/trimaran/Chart.yaml': /(?<=^(?:version|appVersion): )\S+/gm,
  'deploy/helm/trimaran/values.yaml': /(?<=^ {2}tag: )\S+/gm,
  'deploy/secure/docker-compose.yml': /(?<=image: trimaran:)\S+/g,
  'docs/deploy/kubernetes.md': /(?<=[/ ]trimaran:|image\.tag=)\d\S*/g,
  'docs/start/install.md': /(?<=trimaran-)\d\S*(?=\.tgz)|(?<=trimaran-junit:)[\d.]+/g,
  'examples/test-server/java/pom.xml': /(?<=trimaran-junit<\/artifactId>\s*<version>)[^<]+/,
  'fixtures/java/pom.xml': /(?<=<version>)[^<]+/,
  'fixtures/python/pyproject.toml': /(?<=^version = ")[^"]+/m,
  'packages/common/src/process/tool.ts': /(?<=productVersion = ')[^']+/,
}

export function versionProblems(root: string): string[] {
  const { version } = manifestIn(root)
  return Object.entries(versionPatterns).flatMap(([file, pattern]) => {
    const found = readFileSync(join(root, file), 'utf8').match(pattern) ?? ['no version']
    const other = found.find(each => each !== version)
    return other === undefined ? [] : [`${file} has ${other}, but package.json has ${version}.`]
  })
}

/** Returns the reasons why a build would not be what its version and commit claim. */
export function releaseProblems(root: string, tag?: string): string[] {
  const { version } = manifestIn(root)
  const problems = versionProblems(root)
  if (tag !== undefined && tag !== `v${version}`)
    problems.push(`The tag is ${tag}, but the version in package.json requires v${version}.`)
  if (tag !== undefined && /^## Unreleased/m.test(readFileSync(join(root, 'CHANGELOG.md'), 'utf8')))
    problems.push('CHANGELOG.md has unreleased entries. Give them a new version.')
  const { status, stdout } = spawnSync('git', ['--git-dir=.git', 'status', '--porcelain'], {
    cwd: root,
    encoding: 'utf8',
  })
  if (status !== 0) problems.push('A release must be built in a git clone, with git in the PATH.')
  else if (stdout !== '') problems.push(`Commit or remove these changes first:\n${stdout}`)
  return problems
}
