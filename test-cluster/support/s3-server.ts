import { type ChildProcess, spawn } from 'node:child_process'
import { closeSync, mkdtempSync, openSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { allocatePorts } from '@trimaran/test-support/ports'
import type { Settings } from './cli-cluster.ts'
import { isOnPath, s3Account, s3Programs } from './s3-programs.ts'

export const hasS3Server = Object.values(s3Programs).every(isOnPath)

export const s3ServerKinds = ['minio', 'seaweedfs'] as const

const startTimeoutMs = 120_000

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
  readonly #directory = mkdtempSync(join(tmpdir(), 'trimaran-s3-'))
  readonly #logFile = join(this.#directory, 'server.log')
  readonly #child: ChildProcess

  private constructor(kind: keyof typeof s3Programs, port: number) {
    const { command, args, env } = s3Programs[kind]
    const cwd = this.#directory
    const log = openSync(this.#logFile, 'a')
    this.access = { ...s3Account, endpoint: `http://127.0.0.1:${port}` }
    this.#child = spawn(command, args(port), {
      cwd,
      // The developer's own cloud credentials must not reach the server.
      env: { ...env, PATH: process.env['PATH'], HOME: cwd, AWS_EC2_METADATA_DISABLED: 'true' },
      stdio: ['ignore', log, log],
    })
    closeSync(log)
    this.#child.unref()
    process.on('exit', this.stop)
  }

  static async start(kind: keyof typeof s3Programs): Promise<S3Server> {
    const server = new S3Server(kind, await allocatePorts())
    const deadlineMs = performance.now() + startTimeoutMs
    for (;;) {
      try {
        await prepareBucket(server.access)
        return server
      } catch (cause) {
        if (server.#child.exitCode !== null || performance.now() > deadlineMs) {
          const log = readFileSync(server.#logFile, 'utf8').slice(-2000)
          server.stop()
          throw new Error(`${kind} did not start:\n${log}`, { cause })
        }
        await sleep(250)
      }
    }
  }

  /** Stops the server and deletes its objects. */
  readonly stop = (): void => {
    process.off('exit', this.stop)
    this.#child.kill('SIGKILL')
    rmSync(this.#directory, { recursive: true, force: true, maxRetries: 5 })
  }

  /** Connections are still accepted, and their requests may take effect after `resume`. */
  async pause(): Promise<void> {
    this.#child.kill('SIGSTOP')
  }

  async resume(): Promise<void> {
    this.#child.kill('SIGCONT')
  }
}

/** SeaweedFS creates buckets before it can store objects, so readiness requires a write. */
async function prepareBucket({ endpoint, region, bucket, ...credentials }: S3Access) {
  const { S3 } = await import('@aws-sdk/client-s3')
  const client = new S3({
    endpoint,
    region,
    credentials,
    forcePathStyle: true,
    defaultsMode: 'standard',
  })
  const options = { abortSignal: AbortSignal.timeout(10_000) }
  const probe = { Bucket: bucket, Key: 'probe' }
  try {
    const { Buckets = [] } = await client.listBuckets({}, options)
    if (Buckets.length === 0) await client.createBucket({ Bucket: bucket }, options)
    await client.putObject({ ...probe, Body: 'probe' }, options)
    await client.deleteObject(probe, options)
  } finally {
    client.destroy()
  }
}
