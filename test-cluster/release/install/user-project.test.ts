/** Compiles the examples and the README's test against the built package, as a user would. */
import {
  cpSync,
  globSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  realpathSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import ts from 'typescript-5'
import { expect, onTestFinished, test } from 'vitest'

const root = join(import.meta.dirname, '../../..')
const read = file => readFileSync(join(root, file), 'utf8')

function createProject() {
  const project = realpathSync(mkdtempSync(join(tmpdir(), 'trimaran-user-')))
  onTestFinished(() => rmSync(project, { recursive: true }))
  const pathOf = file => {
    mkdirSync(dirname(join(project, file)), { recursive: true })
    return join(project, file)
  }
  const link = (from, name) =>
    symlinkSync(join(root, from, 'node_modules', name), pathOf(`node_modules/${name}`), 'junction')
  const copy = (patterns, to) => {
    for (const file of globSync(patterns, { cwd: root, exclude: ['**/node_modules'] }))
      cpSync(join(root, file), pathOf(join(to, file)))
  }
  writeFileSync(pathOf('package.json'), '{ "type": "module" }')
  copy(['package.json', 'generated/*.d.{ts,cts}'], 'node_modules/trimaran')
  link('.', '@types/node')
  for (const name of Object.keys(JSON.parse(read('examples/package.json')).devDependencies))
    if (name !== 'trimaran') link('examples', name)
  copy(['examples/**/*.ts'], '.')
  writeFileSync(pathOf('test/readme.test.ts'), /^```ts\n(.*?)^```/ms.exec(read('README.md'))[1])
  writeFileSync(pathOf('src/billing.ts'), "export * from '../examples/bugs/billing.ts'")
  return project
}

test('a strict TypeScript 5 project compiles without skipLibCheck', { timeout: 300_000 }, () => {
  const project = createProject()
  const mistake = `import { Consumer } from '@platformatic/kafka'
    import { startCluster } from 'trimaran'
    const cluster = await startCluster()
    cluster.connect(Consumer, { groupId: 'billing', groupProtocol: 'unknown' })`
  writeFileSync(join(project, 'src/mistake.ts'), mistake)
  const patterns = ['{examples,src,test}/**/*.{ts,mts}', 'node_modules/trimaran/generated/*']
  // Jest is not installed in this workspace.
  const exclude = ['**/generated/jest.d.*']
  const files = globSync(patterns, { cwd: project, exclude }).map(file => join(project, file))
  expect(files).toContain(join(project, 'examples/order-service/consuming.test.ts'))
  const program = ts.createProgram(files, {
    strict: true,
    noEmit: true,
    allowImportingTsExtensions: true,
    module: ts.ModuleKind.NodeNext,
    target: ts.ScriptTarget.ES2024,
    types: ['node'],
    typeRoots: [join(project, 'node_modules/@types')],
  })
  // Other libraries' declarations are not checked: those of @platformatic/kafka have errors.
  const diagnostics = files.flatMap(file =>
    ts.getPreEmitDiagnostics(program, program.getSourceFile(file)),
  )
  const host = { ...ts.createCompilerHost({}), getCurrentDirectory: () => project }
  expect(diagnostics.map(each => ts.formatDiagnostic(each, host))).toEqual([
    expect.stringMatching(/^src\/mistake\.ts\(4,.*'"unknown"' is not assignable/s),
  ])
})
