/**
 * Implements the image's `chart STEP …` command, which only the Helm chart calls. `prepare` and
 * `provision` are the hooks before and after an installation or upgrade, `rack` runs in an init
 * container, and `test` is `helm test`.
 */
import { writeFileSync } from 'node:fs'
import { CliError, UsageError } from '@trimaran/common/tool'
import { readText } from '@trimaran/terminal/read-text'
import { withClient } from '@trimaran/terminal/with-client'
import type { CommandLine } from '../image/command-line.ts'
import { fetchNodeLabels, createNamespaceClient } from './kubernetes.ts'
import type { ReleaseValues } from './release-state.ts'
import { prepare } from './prepare.ts'
import { provision } from './provision.ts'
import { roundTrip } from './round-trip.ts'

export async function runChartStep(
  [step, first = '', second = '']: readonly string[],
  cli: CommandLine,
) {
  if (step === 'rack') return writeRack(first, second)
  if (step === 'test')
    return withClient(await cli.connection(), client => roundTrip(client, Number(first)))
  if (step !== 'prepare' && step !== 'provision')
    throw new UsageError(
      `Unknown chart step "${step}". Use the chart version that matches this image.`,
    )
  const release = JSON.parse(readText(first)) as ReleaseValues
  return { prepare, provision }[step](
    createNamespaceClient(release.namespace, release.name),
    release,
    cli.run,
  )
}

async function writeRack(label: string, file: string): Promise<void> {
  const nodeName = process.env['NODE_NAME'] ?? ''
  const rack = (await fetchNodeLabels(nodeName))[label]
  if (rack === undefined)
    throw new CliError(
      `Kubernetes node ${nodeName} has no label ${label}. Label it, or change rack.nodeLabel.`,
    )
  writeFileSync(file, rack)
}
