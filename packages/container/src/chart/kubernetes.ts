/**
 * A minimal Kubernetes API client for the chart's pods. The official client is larger than all of
 * Trimaran.
 */
import { readFileSync } from 'node:fs'
import { setTimeout as sleep } from 'node:timers/promises'
import { CliError } from '@trimaran/common/tool'
import { HttpClient, type HttpResponse } from '@trimaran/security/http-client'

export type StringMap = Readonly<Record<string, string>>
export type ResourceKind = 'secrets' | 'configmaps'

export interface ListedObject {
  readonly name: string
  readonly isReady: boolean
  /** The Kubernetes node of a pod that was scheduled without a required spread over hosts. */
  readonly unconstrainedHost?: string | undefined
}

/** The objects of one namespace. */
export interface NamespaceClient {
  /** Returns null if the object does not exist. */
  read(kind: ResourceKind, name: string): Promise<StringMap | null>
  /** Creates the object, or updates the given keys. */
  write(kind: ResourceKind, name: string, data: StringMap): Promise<void>
  /** Lists Trimaran's objects, excluding those being deleted. */
  list(kind: 'pods' | 'persistentvolumeclaims'): Promise<ListedObject[]>
}

interface KubernetesObject {
  readonly metadata: {
    readonly name: string
    readonly labels?: StringMap
    readonly deletionTimestamp?: string
  }
  readonly data?: StringMap
  readonly spec?: {
    readonly nodeName?: string
    readonly topologySpreadConstraints?: readonly {
      topologyKey: string
      whenUnsatisfiable: string
    }[]
  }
  readonly status?: { readonly conditions?: readonly { type: string; status: string }[] }
}

const serviceAccountDirectory = '/var/run/secrets/kubernetes.io/serviceaccount'
const callTimeoutMs = 15_000
/** Fits a list of 1,000 pods of 64 KiB each. */
const responseBytesMax = 64 * 1024 * 1024
/** A new role binding can take a moment to propagate, and an API server may restart. */
const attemptsMax = 10
const retryBackoffMs = 1000

async function send(method: string, path: string, body: object | undefined): Promise<HttpResponse> {
  const { KUBERNETES_SERVICE_HOST: host = '', KUBERNETES_SERVICE_PORT: port = 443 } = process.env
  const tls = { ca: readFileSync(`${serviceAccountDirectory}/ca.crt`) }
  const client = new HttpClient({ tls, timeoutMs: callTimeoutMs, isDirect: true })
  const url = `https://${host.includes(':') ? `[${host}]` : host}:${port}/api/v1/${path}`
  const headers = {
    authorization: `Bearer ${readFileSync(`${serviceAccountDirectory}/token`, 'utf8').trim()}`,
    'content-type': method === 'PATCH' ? 'application/merge-patch+json' : 'application/json',
  }
  return client.fetchText({ url, method, headers, body: JSON.stringify(body) }, responseBytesMax)
}

/** Returns null if the path does not exist. */
async function call<T = KubernetesObject>(
  method: string,
  path: string,
  body?: object,
): Promise<T | null> {
  if (process.env['KUBERNETES_SERVICE_HOST'] === undefined)
    throw new CliError("This command is part of Trimaran's Helm chart and runs only in its pods.")
  for (let attempt = 1; ; attempt++) {
    const { status, text } = await send(method, path, body).catch((error: Error) => ({
      status: 0,
      text: error.message,
    }))
    if (status >= 200 && status < 300) return JSON.parse(text) as T
    if (status === 404 && method !== 'POST') return null
    const isTransient = [0, 401, 403, 429].includes(status) || status >= 500
    if (!isTransient || attempt === attemptsMax)
      throw new CliError(`Kubernetes API request ${method} ${path} failed: ${text}`)
    await sleep(retryBackoffMs)
  }
}

const requiresHostSpread = (spec: KubernetesObject['spec']): boolean =>
  spec?.topologySpreadConstraints?.some(
    ({ topologyKey, whenUnsatisfiable }) =>
      topologyKey === 'kubernetes.io/hostname' && whenUnsatisfiable === 'DoNotSchedule',
  ) === true

const transcode = (data: StringMap, from: BufferEncoding, to: BufferEncoding): StringMap =>
  Object.fromEntries(
    Object.entries(data).map(([key, value]) => [key, Buffer.from(value, from).toString(to)]),
  )

/**
 * Created objects are labeled as part of `owner`. They omit Helm's release label, which would make
 * Argo CD prune them.
 */
export function createNamespaceClient(namespace: string, owner: string): NamespaceClient {
  const base = `namespaces/${namespace}`
  const labels = { 'app.kubernetes.io/name': 'trimaran', 'app.kubernetes.io/part-of': owner }
  return {
    async read(kind, name) {
      const found = await call('GET', `${base}/${kind}/${encodeURIComponent(name)}`)
      if (found === null) return null
      return kind === 'secrets' ? transcode(found.data ?? {}, 'base64', 'utf8') : (found.data ?? {})
    },
    async write(kind, name, texts) {
      const data = kind === 'secrets' ? transcode(texts, 'utf8', 'base64') : texts
      if ((await call('PATCH', `${base}/${kind}/${name}`, { data })) === null)
        await call('POST', `${base}/${kind}`, { metadata: { name, labels }, data })
    },
    async list(kind) {
      const path = `${base}/${kind}?labelSelector=app.kubernetes.io%2Fname%3Dtrimaran`
      const { items = [] } = (await call<{ items: KubernetesObject[] }>('GET', path)) ?? {}
      return items
        .filter(({ metadata }) => metadata.deletionTimestamp === undefined)
        .map(({ metadata, spec, status }) => ({
          name: metadata.name,
          isReady: status?.conditions?.find(({ type }) => type === 'Ready')?.status === 'True',
          unconstrainedHost: requiresHostSpread(spec) ? undefined : spec?.nodeName,
        }))
    },
  }
}

export async function fetchNodeLabels(name: string): Promise<StringMap> {
  return (await call('GET', `nodes/${name}`))?.metadata.labels ?? {}
}
