/** The command lines of real S3 servers. They listen on loopback and send no telemetry. */
import { existsSync } from 'node:fs'
import { delimiter, join } from 'node:path'

export const s3Account = {
  region: 'us-east-1',
  bucket: 'tiered',
  accessKeyId: 'test-key',
  secretAccessKey: 'test-secret',
}

interface S3Program {
  readonly command: string
  /** The server stores its objects in its working directory. */
  readonly args: (port: number) => string[]
  readonly env: Readonly<Record<string, string>>
}

export const s3Programs: Readonly<Record<'minio' | 'seaweedfs', S3Program>> = {
  minio: {
    command: 'minio',
    args: port => ['server', `--address=127.0.0.1:${port}`, 'objects'],
    env: {
      MINIO_BROWSER: 'off',
      MINIO_CALLHOME_ENABLE: 'off',
      MINIO_ROOT_PASSWORD: s3Account.secretAccessKey,
      MINIO_ROOT_USER: s3Account.accessKeyId,
      MINIO_SITE_REGION: s3Account.region,
      MINIO_UPDATE: 'off',
    },
  },
  seaweedfs: {
    command: 'weed',
    args: port => [
      '-logdir=.',
      'server',
      '-dir=.',
      '-ip=127.0.0.1',
      '-ip.bind=127.0.0.1',
      '-master.telemetry=false',
      // By default, the number of 30 GB volumes depends on the free space and can be too low.
      '-master.volumeSizeLimitMB=1024',
      '-volume.max=64',
      '-master.electionTimeout=1s',
      '-s3',
      '-s3.iam=false',
      '-s3.port.iceberg=0',
      ...['s3', 'filer'].map(service => `-${service}.localSocket=${service}.sock`),
      ...['s3', 'filer', 'master', 'volume'].flatMap((service, index) => [
        `-${service}.port=${port + 2 * index}`,
        `-${service}.port.grpc=${port + 2 * index + 1}`,
      ]),
    ],
    env: {
      AWS_ACCESS_KEY_ID: s3Account.accessKeyId,
      AWS_SECRET_ACCESS_KEY: s3Account.secretAccessKey,
    },
  },
}

export const isOnPath = ({ command }: S3Program): boolean =>
  (process.env['PATH'] ?? '').split(delimiter).some(folder => existsSync(join(folder, command)))
