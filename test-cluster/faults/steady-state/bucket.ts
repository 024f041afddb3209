import { randomUUID } from 'node:crypto'
import { mkdirSync } from 'node:fs'
import { paginateListObjectsV2, S3Client } from '@aws-sdk/client-s3'
import type { Settings } from '../../support/cli-cluster.ts'
import { type S3Access, s3Settings } from '../../support/s3-server.ts'
import { listSizes } from './sampler.ts'

export interface Bucket {
  readonly settings: Settings
  objectSizes(): Promise<number[]>
}

export function directoryBucket(root: string): Bucket {
  mkdirSync(root, { recursive: true })
  return {
    settings: { 'remote.log.storage.system.enable': 'true', 'rsm.config.storage.root': root },
    objectSizes: async () => [...listSizes(root).values()],
  }
}

export function s3Bucket(access: S3Access): Bucket {
  const { endpoint, region, bucket, ...credentials } = access
  const client = new S3Client({ endpoint, region, credentials, forcePathStyle: true })
  const prefix = `steady-state-${randomUUID()}/`
  return {
    settings: s3Settings(access, prefix),
    async objectSizes() {
      const sizes: number[] = []
      for await (const page of paginateListObjectsV2(
        { client },
        { Bucket: bucket, Prefix: prefix },
      ))
        sizes.push(...(page.Contents ?? []).map(object => object.Size ?? 0))
      return sizes
    },
  }
}
