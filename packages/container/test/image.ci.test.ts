import { execFileSync } from 'node:child_process'
import {
  chownSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { afterAll, describe, expect, test } from 'vitest'
import { findBitnamiStores } from '../src/image/certificates.ts'
import { preprocessEnvironment } from '../src/image/environment.ts'
import { findProgram } from '../src/image/exec-program.ts'
import { runCustomScript, runInitScripts } from '../src/image/init-scripts.ts'
import {
  containerUser,
  requireWriteAccess,
  takeOwnership,
  takeSecondaryOwnership,
} from '../src/image/ownership.ts'
import { defaultDataDirectory, mountedConfig, readMountPoints } from '../src/image/mounts.ts'
import { readEnvironment } from '@trimaran/config/environment'
import { sampleFiles } from '@trimaran/kafka-scripts/samples'

const scratch = mkdtempSync(join(tmpdir(), 'trimaran-image-'))
afterAll(() => rmSync(scratch, { recursive: true, force: true }))

function file(path: string, text: string): string {
  const full = join(scratch, path)
  mkdirSync(dirname(full), { recursive: true })
  writeFileSync(full, text)
  return full
}

describe('the data directory', () => {
  const place = (mounts: readonly string[], withData = ''): string =>
    defaultDataDirectory(new Set(mounts), { machine: 'box', hasData: path => path === withData })

  test.each([
    [['/bitnami'], '/bitnami/kafka/data'],
    [['/bitnami/kafka', '/var/lib/trimaran'], '/bitnami/kafka/data'],
    [['/var/lib/kafka/data'], '/var/lib/kafka/data'],
    [['/tmp/kraft-combined-logs'], '/tmp/kraft-combined-logs'],
    [['/kafka'], '/kafka/data'],
    [['/kafka/kafka-logs-box'], '/kafka/kafka-logs-box'],
    [['/var/lib/trimaran'], '/var/lib/trimaran/data'],
    [[], '/var/lib/trimaran/data'],
  ])('is where a volume is mounted: %j', (mounts, directory) => {
    expect(place(mounts)).toBe(directory)
  })

  test('stays where an earlier release has put it', () => {
    const own = '/var/lib/trimaran/data'
    expect(place(['/bitnami/kafka', '/var/lib/trimaran'], own)).toBe(own)
  })

  test("is detected from Linux's mount list", () => {
    const list = file(
      'mountinfo',
      '22 1 0:20 / / rw - overlay overlay rw\n23 22 8:1 /a /my\\040data rw shared:1 - ext4 /dev/sda1 rw\n',
    )
    expect(readMountPoints(list)).toContain('/my data')
  })
})

describe('a mounted config file', () => {
  test("is found at each image's path, and the sample next to the scripts is ignored", () => {
    const root = join(scratch, 'root')
    expect(mountedConfig(root)).toBe(null)
    file('root/opt/kafka/config/server.properties', sampleFiles['server.properties'] ?? '')
    expect(mountedConfig(root)).toBe(null)
    const bitnami = file('root/bitnami/kafka/config/server.properties', 'node.id=4')
    expect(mountedConfig(root)).toEqual({ file: bitnami, overridesEnvironment: true })
  })

  test('is ignored if it is the sample that an older image left in a volume', () => {
    const older = sampleFiles['server.properties'].replace(
      'num.recovery.threads.per.data.dir=1\n',
      '$&offsets.topic.replication.factor=1\ntransaction.state.log.replication.factor=1\n' +
        'transaction.state.log.min.isr=1\n',
    )
    file('older/opt/kafka/config/server.properties', older)
    expect(mountedConfig(join(scratch, 'older'))).toBe(null)
  })

  test('that is a directory is reported as a missing mount source', () => {
    const root = join(scratch, 'mistyped')
    mkdirSync(join(root, 'mnt/shared/config/server.properties'), { recursive: true })
    expect(() => mountedConfig(root)).toThrow(/is a directory.*`volumes:`/)
  })
})

describe('variables', () => {
  test('may come from the output of a command', () => {
    const filled = preprocessEnvironment({
      PATH: process.env['PATH'],
      HOSTNAME_COMMAND: 'echo outside',
      PORT_COMMAND: 'echo 9094',
      KAFKA_ADVERTISED_LISTENERS: 'IN://:9092,OUT://_{HOSTNAME_COMMAND}:_{PORT_COMMAND}',
      BROKER_ID_COMMAND: 'echo 7',
      KAFKA_CONTROLLER_QUORUM_VOTERS_COMMAND: 'echo 7@a:1',
    })
    expect(filled).toMatchObject({
      KAFKA_ADVERTISED_LISTENERS: 'IN://:9092,OUT://outside:9094',
      KAFKA_BROKER_ID: '7',
      KAFKA_CONTROLLER_QUORUM_VOTERS: '7@a:1',
    })
    expect(filled['KAFKA_ADVERTISED_HOST_NAME']).toBeUndefined()
    const alone = preprocessEnvironment({
      PATH: process.env['PATH'],
      HOSTNAME_COMMAND: 'echo outside',
    })
    expect(alone['KAFKA_ADVERTISED_HOST_NAME']).toBe('outside')
  })

  test('whose command prints nothing are reported with its stderr', () => {
    const variables = { PATH: process.env['PATH'], HOSTNAME_COMMAND: 'echo no engine >&2' }
    expect(() => preprocessEnvironment(variables)).toThrow(
      'HOSTNAME_COMMAND produced no output (stderr: "no engine")',
    )
  })

  test('may be in files, as secrets are', () => {
    const secret = file('secrets/password', 'hidden\n')
    const filled = preprocessEnvironment(
      {
        KAFKA_KRAFT_CLUSTER_ID_FILE: file('id', 'abc\n'),
        KAFKA_SSL_KEYSTORE_FILENAME: 'store.jks',
        KAFKA_SSL_KEYSTORE_CREDENTIALS: 'password',
      },
      dirname(secret),
    )
    expect(filled).toEqual({
      KAFKA_KRAFT_CLUSTER_ID: 'abc',
      KAFKA_SSL_KEYSTORE_LOCATION: join(dirname(secret), 'store.jks'),
      KAFKA_SSL_KEYSTORE_PASSWORD: 'hidden',
    })
    expect(() => preprocessEnvironment({ CLUSTER_ID_FILE: '/nowhere' })).toThrow(
      /^The file in CLUSTER_ID_FILE.*\/nowhere/,
    )
  })
})

test("init scripts run before the node, Bitnami's once per volume", () => {
  const trace = join(scratch, 'trace')
  const variables = { PATH: process.env['PATH'], TRACE: trace }
  runCustomScript({ ...variables, CUSTOM_INIT_SCRIPT: 'echo custom >>$TRACE' })
  const scripts = dirname(file('init/b.sh', 'echo b >>$TRACE'))
  file('init/a.sh', 'echo a >>$TRACE')
  file('init/notes.txt', 'echo notes >>$TRACE')
  const volume = dirname(file('volume/.keep', ''))
  runInitScripts(variables, volume, scripts)
  file('volume/meta.properties', '')
  runInitScripts(variables, volume, scripts)
  expect(readFileSync(trace, 'utf8')).toBe('custom\na\nb\n')
  expect(() => runCustomScript({ ...variables, CUSTOM_INIT_SCRIPT: 'exit 3' })).toThrow(
    'CUSTOM_INIT_SCRIPT exited with code 3',
  )
})

test('a program is found in PATH or by its path', () => {
  expect(findProgram('sh', '/nowhere:/bin')).toBe('/bin/sh')
  expect(findProgram('/bin/sh')).toBe('/bin/sh')
  expect(findProgram('no-such-program', '/bin')).toBe(null)
})

describe('when started as root, the container', { tags: 'needs-root' }, () => {
  test('chowns root-owned directories to the image user, and keeps other owners', () => {
    const fresh = join(scratch, 'fresh/data')
    expect(takeOwnership([fresh])).toEqual(containerUser)
    expect(statSync(fresh).uid).toBe(containerUser.uid)
    const owned = join(scratch, 'owned')
    mkdirSync(owned)
    chownSync(owned, 1234, 1235)
    expect(takeOwnership([join(owned, 'data')])).toEqual({ uid: 1234, gid: 1235 })
    expect(existsSync(join(owned, 'data'))).toBe(false)
  })

  test('chowns further log directories, and only warns about a broken one', () => {
    const [broken, fresh] = [join(file('disk2', ''), 'data'), join(scratch, 'disk3/data')]
    expect(takeSecondaryOwnership([broken, fresh], containerUser)).toMatchObject([
      { level: 'warn', fields: { path: broken } },
    ])
    expect(statSync(fresh).uid).toBe(containerUser.uid)
  })

  test('recursively chowns data that a node wrote as root', () => {
    const stored = file('stored/t-0/0.log', 'records')
    file('stored/meta.properties', 'version=1')
    takeOwnership([join(scratch, 'stored')])
    expect(statSync(stored).uid).toBe(containerUser.uid)
  })

  test("does not become the owner of a directory to which another user's link leads", () => {
    for (const [name, uid] of Object.entries({ redirecting: 1234, foreign: 1235 })) {
      mkdirSync(join(scratch, name))
      chownSync(join(scratch, name), uid, uid)
    }
    symlinkSync(join(scratch, 'foreign'), join(scratch, 'redirecting/data'))
    expect(() => takeOwnership([join(scratch, 'redirecting/data')])).toThrow(
      'user 1234 can redirect',
    )
  })

  test('does not chown files behind a symbolic link', () => {
    const outside = file('outside/secret', '')
    file('linking/meta.properties', 'version=1')
    symlinkSync(join(scratch, 'outside'), join(scratch, 'linking/link'))
    takeOwnership([join(scratch, 'linking')])
    expect(statSync(outside).uid).toBe(0)
  })
})

test.each([
  ['EACCES', true, /^user \d+ cannot write to .* set `fsGroup: 1001`/],
  ['EACCES', false, /^user \d+ cannot write to .* omit `user:`/],
  ['EROFS', false, /data is read-only; mount a writable volume/],
])('without write permission (%s, in a pod: %s), a node suggests a fix', (code, isPod, says) => {
  // Tests may run as root, which can write everywhere, so simulate the error that another user
  // gets.
  const reject = () => {
    throw Object.assign(new Error(code), { code })
  }
  expect(() => requireWriteAccess([join(scratch, 'data')], reject, isPod)).toThrow(says)
})

describe('TLS keystores', () => {
  function keysOf(directory, variables) {
    findBitnamiStores(variables, (_name, path) => readFileSync(path, 'utf8'), [
      join(scratch, directory),
    ])
    return Object.fromEntries(readEnvironment(variables).properties)
  }

  test("are found where Bitnami's image has them, and then clients need certificates", () => {
    const [keys, trusted] = ['key', 'trust'].map(kind =>
      file(`jks/certs/kafka.${kind}store.jks`, ''),
    )
    expect(
      keysOf('jks', { KAFKA_CERTIFICATE_PASSWORD: 'a;b', KAFKA_TLS_OUT_CLIENT_AUTH: 'none' }),
    ).toEqual({
      'ssl.keystore.location': keys,
      'ssl.truststore.location': trusted,
      'ssl.client.auth': 'required',
      'listener.name.out.ssl.client.auth': 'none',
      'ssl.key.password': 'a;b',
      'ssl.keystore.password': 'a;b',
      'ssl.truststore.password': 'a;b',
    })
    file('jks/server.properties', '')
    expect([keysOf('jks', {}), keysOf('nowhere', {})]).toEqual([{}, {}])
  })

  test("may be Bitnami's three PEM files", () => {
    file('pem/certs/kafka.keystore.key', 'key')
    file('pem/certs/kafka.keystore.pem', 'chain')
    const trusted = file('pem/certs/ca.crt', '')
    const variables = {
      KAFKA_TLS_TYPE: 'pem',
      KAFKA_TLS_CLIENT_AUTH: 'none',
      KAFKA_TLS_TRUSTSTORE_FILE: 'ca.crt',
      KAFKA_CERTIFICATE_PASSWORD: 'x',
    }
    expect(keysOf('pem', variables)).toEqual({
      'ssl.keystore.location': '',
      'ssl.keystore.key': 'key',
      'ssl.keystore.certificate.chain': 'chain',
      'ssl.truststore.location': trusted,
      'ssl.client.auth': 'none',
      'ssl.key.password': 'x',
    })
  })

  test('keep their configured location if the FILENAME variable names a missing secret', () => {
    const located = { KAFKA_SSL_KEYSTORE_LOCATION: '/certs/store.jks' }
    expect(
      preprocessEnvironment({ ...located, KAFKA_SSL_KEYSTORE_FILENAME: 'store.jks' }, scratch),
    ).toEqual(located)
  })

  test(
    'that only root can read remain usable after privileges are dropped',
    { tags: 'needs-root' },
    () => {
      const path = file('own/store.pem', 'bytes')
      const program = `
      import { withCachedStores } from '${new URL('../src/image/certificates.ts', import.meta.url)}'
      import { readStoreFile } from '${new URL('../../security/src/store-files.ts', import.meta.url)}'
      const [notice] = await withCachedStores(new Map([['ssl.keystore.location', '${path}']]), () => process.setuid(1001))
      console.log(notice.fields.files.length, String(await readStoreFile({ key: '', value: '${path}' })))`
      expect(
        execFileSync(process.execPath, ['--input-type=module', '-e', program], {
          encoding: 'utf8',
        }),
      ).toMatch(/1.* bytes/)
    },
  )
})
