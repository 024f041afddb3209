/**
 * The web console's static files. The npm package ships them in `generated/web/`; when running from
 * source, they are built on first request.
 */
import { readdir, readFile } from 'node:fs/promises'
import { extname } from 'node:path'
import type { Assets } from './environment.ts'

type Files = ReadonlyMap<string, Uint8Array>

const contentTypes: Readonly<Record<string, string>> = {
  '.html': 'text/html; charset=utf-8',
  '.js': 'text/javascript; charset=utf-8',
  '.css': 'text/css; charset=utf-8',
  '.svg': 'image/svg+xml',
}

async function pageFiles(): Promise<Files> {
  if (import.meta.url.endsWith('.ts')) {
    const builder = new URL('../../../scripts/package/page.ts', import.meta.url).href
    const { buildPage } = (await import(builder)) as { buildPage(): Promise<{ files: Files }> }
    return (await buildPage()).files
  }
  const directory = new URL('web/', import.meta.url)
  const read = async (name: string) => [name, await readFile(new URL(name, directory))] as const
  return new Map(await Promise.all((await readdir(directory)).map(read)))
}

const buildAssets = (files: Files): Assets =>
  new Map(
    [...files].map(([name, body]) => [
      name === 'index.html' ? name : `assets/${name}`,
      { type: contentTypes[extname(name)] ?? 'application/octet-stream', body },
    ]),
  )

let loading: Promise<Assets> | undefined

/**
 * Returns the files by URL path: `index.html`, and `assets/NAME` for every other file. They are
 * loaded once, but a failed load is retried on the next call.
 */
export function assets(): Promise<Assets> {
  loading ??= pageFiles().then(buildAssets, (error: unknown) => {
    loading = undefined
    throw error
  })
  return loading
}
