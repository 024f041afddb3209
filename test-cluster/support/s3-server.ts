import { spawnSync } from 'node:child_process'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { assert, must } from '@trimaran/common'
import type { Settings } from './cli-cluster.ts'
import { allocatePorts } from '@trimaran/test-support/ports'
import { runOk } from './run.ts'

/**
 * The path of a script with these commands, each of which also takes `--dir DIRECTORY`:
 *
 * - `up --port PORT --server minio|seaweedfs` starts a server with one bucket on 127.0.0.1.
 * - `env` prints `export NAME=VALUE` for the variables that `S3Server.start` reads.
 * - `pause` and `resume` suspend and continue the server's process.
 * - `down` stops it.
 */
const script = process.env['TRIMARAN_S3'] ?? ''
export const hasS3Server = script !== ''

export const s3ServerKinds = ['minio', 'seaweedfs'] as const

/** The script may have to install the server first. */
const startTimeoutMs = 300_000

export interface S3Access {
  readonly endpoint: string
  readonly region: string
  readonly bucket: string
  readonly accessKeyId: string
  readonly secretAccessKey: string
}

/** Broker configs with explicit credentials, so that the SDK never uses its default chain. */
export const s3Settings = (access: S3Access, keyPrefix = 'test/'): Settings => ({
  'remote.log.storage.system.enable': 'true',
  'rsm.config.key.prefix': keyPrefix,
  'rsm.config.storage.s3.bucket.name': access.bucket,
  'rsm.config.storage.s3.region': access.region,
  'rsm.config.storage.s3.endpoint.url': access.endpoint,
  'rsm.config.storage.s3.path.style.access.enabled': 'true',
  'rsm.config.storage.aws.access.key.id': access.accessKeyId,
  'rsm.config.storage.aws.secret.access.key': access.secretAccessKey,
})

/** A real S3 server in a temporary directory. It stops when this process exits, at the latest. */
export class S3Server {
  readonly access: S3Access
  /** Stops the server and deletes its objects. */
  readonly stop: () => void
  readonly #directory: string

  private constructor(directory: string, access: S3Access, stop: () => void) {
    this.#directory = directory
    this.access = access
    this.stop = stop
  }

  static async start(kind: (typeof s3ServerKinds)[number]): Promise<S3Server> {
    const directory = mkdtempSync(join(tmpdir(), 'trimaran-s3-'))
    const stop = (): void => {
      process.off('exit', stop)
      spawnSync(script, ['down', '--dir', directory], { stdio: 'inherit' })
      rmSync(directory, { recursive: true, force: true })
    }
    process.on('exit', stop)
    const options = ['--dir', directory, '--port', String(await allocatePorts()), '--server', kind]
    await runOk(script, ['up', ...options], { timeoutMs: startTimeoutMs })
    const { stdout } = await runOk(script, ['env', '--dir', directory])
    const read = (name: string): string =>
      must(new RegExp(`^export ${name}=(.+)$`, 'm').exec(stdout)?.[1], `${name} is exported`)
    const access = {
      endpoint: read('AWS_ENDPOINT_URL'),
      region: read('AWS_REGION'),
      bucket: read('S3_BUCKET'),
      accessKeyId: read('AWS_ACCESS_KEY_ID'),
      secretAccessKey: read('AWS_SECRET_ACCESS_KEY'),
    }
    assert(new URL(access.endpoint).hostname === '127.0.0.1', 'the S3 server must use loopback')
    return new S3Server(directory, access, stop)
  }

  /** Connections are still accepted, and their requests may take effect after `resume`. */
  async pause(): Promise<void> {
    await runOk(script, ['pause', '--dir', this.#directory])
  }

  async resume(): Promise<void> {
    await runOk(script, ['resume', '--dir', this.#directory])
  }
}
