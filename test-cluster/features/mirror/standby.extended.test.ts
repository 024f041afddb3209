/**
 * Changes a secured Apache Kafka under a standby for ten minutes, and then kills it. Kafka's tools
 * and kcat decide what the standby lacks.
 */
import assert from 'node:assert/strict'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { readPrometheusText } from '@trimaran/common/testing/prometheus-text'
import { httpTransport, RegistryClient } from '@trimaran/registry/rest-client'
import { allocatePorts } from '@trimaran/test-support/ports'
import { startCluster } from '@trimaran/testkit'
import { expect, onTestFinished, test } from 'vitest'
import { apache, hasApacheKafka } from '../../support/apache.ts'
import { CliCluster } from '../../support/cli-cluster.ts'
import { hasKcat, kcatConsume, kcatProduce } from '../../support/kcat.ts'
import { cliMain, measured, run, Running, runOk } from '../../support/run.ts'
import { startSecuredKafka, timeoutMs } from './secured-kafka.ts'

const roundCount = 12
const roundMs = 50_000
const killedInRounds = [3, 8]

const trimaran = (servers: string, line: string) =>
  runOk(process.execPath, [cliMain, ...line.split(' '), '-b', servers])
const registryAt = url => new RegistryClient(httpTransport(url, { timeoutMs }))

/** Each round creates one item of each kind. Some cannot be copied, and some are deleted later. */
async function change(source: string, target: string, registry: RegistryClient, round: number) {
  const [topic, user, subject] = [`topic-${round}`, `user-${round}`, `topic-${round}-value`]
  if (round % 4 === 1) await trimaran(source, `acls deny reader read --topic ${topic}`)
  if (round === 10) await trimaran(source, `acls deny reader all --topic ${topic}`)
  if (round === 7) await kcatProduce(target, topic, 'stray\n')
  await trimaran(source, `topics create ${topic} -p 2`)
  await kcatProduce(source, topic, Array.from({ length: 100 }, (_, at) => `${at}\n`).join(''))
  await registry.register(subject, {
    schema: JSON.stringify({ type: 'fixed', name: 'F', size: round + 1 }),
  })
  await trimaran(source, `users create ${user}`)
  if (round % 2 === 0) await trimaran(target, `users create ${user}`)
  await trimaran(source, `acls allow ${user} read --topic ${topic}`)
  if (round % 3 !== 2) return
  const old = round - 2
  await trimaran(source, `topics delete topic-${old}`)
  await trimaran(source, `acls delete --user user-${old} --yes`)
  await trimaran(source, `users delete user-${old}`)
  await registry.delete(`topic-${old}-value`)
  if (round !== 5) return
  await registry.delete(`topic-${old}-value`, { permanent: true })
  await registry.register(`topic-${old}-value`, { schema: '"string"' })
}

/** Returns the content of each item, under its name in the inventory. */
async function listItems(servers: string, registry: RegistryClient) {
  const tool = async (name: string, line: string) =>
    (await apache(name, ['--bootstrap-server', servers, ...line.split(' ')])).stdout
  const items = new Map<string, string>()
  for (const topic of (await tool('kafka-topics', '--list')).match(/^topic-\d+/gm))
    items.set(
      topic,
      (await kcatConsume(servers, topic))
        .map(at => JSON.stringify(at))
        .toSorted()
        .join(),
    )
  const users = await tool('kafka-configs', '--describe --entity-type users')
  for (const [, user] of users.matchAll(/SCRAM credential .* '(.+)'/g))
    items.set(`user:${user}`, '')
  const rules = (await tool('kafka-acls', '--list')).split('Current ACLs').flatMap(block => {
    const [resource, ...entries] = block.trim().split('\n')
    return entries.map(each => `${each.trim()} ${resource.trim()}`)
  })
  for (const [principal, own] of Map.groupBy(rules, each => /principal=([^,]+)/.exec(each)[1]))
    items.set(`acl:${principal}`, own.toSorted().join())
  for (const subject of await registry.subjects())
    items.set(`subject:${subject}`, JSON.stringify((await registry.exportVersion(subject, 1)).id))
  return items
}

const itemName = ({ kind, name }) => (kind === 'topic' ? name : `${kind}:${name}`)

test.runIf(hasApacheKafka && hasKcat)(
  'whatever a standby of Kafka 3.9 lacks was named by its metrics and by the dry run',
  async () => {
    const root = mkdtempSync(join(tmpdir(), 'trimaran-standby-'))
    onTestFinished(() => rmSync(root, { recursive: true, force: true }))
    const port = await allocatePorts()
    const settings = {
      'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
      'super.users': 'User:ANONYMOUS',
      'http.trust.loopback': 'true',
    }
    const kafka = await startSecuredKafka(root, '3.9.1', [1])
    const target = await CliCluster.up({ port, nodes: 1, hasRegistry: true, settings })
    onTestFinished(() => target.destroy())
    // Apache Kafka has no schema registry.
    await using other = await startCluster({ nodes: 1, registry: true })
    const servers = target.bootstrapServers
    const [sourceRegistry, targetRegistry] = [other.registryUrl, ...target.registryUrls]
    const startCopier = () => {
      const line = `mirror run --sync-access -b ${servers} --source-registry ${sourceRegistry} --registry ${targetRegistry}`
      const args = [cliMain, ...line.split(' '), ...kafka.sourceOptions('reader')]
      const started = new Running(process.execPath, args)
      onTestFinished(() => started.kill())
      return started
    }
    await trimaran(kafka.address, 'topics create topic-99 -p 1')
    let copier = startCopier()
    for (let round = 0; round < roundCount; round++) {
      const ended = sleep(roundMs)
      if (killedInRounds.includes(round)) await copier.kill()
      await change(kafka.address, servers, registryAt(sourceRegistry), round)
      if (killedInRounds.includes(round)) copier = startCopier()
      await ended
      copier.assertAlive()
    }

    const originals = await listItems(kafka.address, registryAt(sourceRegistry))
    const metrics = await (await fetch(`http://127.0.0.1:${port + 2000}/metrics`)).text()
    const { samples } = readPrometheusText(metrics).get('trimaran_mirror_difference')
    const alerted = samples.map(({ labels }) => itemName(Object.fromEntries(labels))).toSorted()
    await kafka.nodes.get(1).kill()
    const failover = `mirror promote --source-lost --registry ${targetRegistry}`
    const args = [cliMain, ...failover.split(' '), '-b', servers]
    const rehearsal = await run(process.execPath, [...args, '--dry-run', '--json'])
    assert.equal(rehearsal.code, 1, rehearsal.stderr)
    const named = JSON.parse(rehearsal.stdout).leftBehind.map(itemName).toSorted()
    await trimaran(
      servers,
      `${failover} --yes ${named.map(at => `--leave-behind=${at}`).join(' ')}`,
    )

    const copies = await listItems(servers, registryAt(targetRegistry))
    // The copy of a deleted topic is kept on purpose.
    const extra = [...copies.keys()].filter(name => name.includes(':'))
    const different = [...new Set([...originals.keys(), ...extra])]
      .filter(name => originals.get(name) !== copies.get(name))
      .toSorted()
    measured(`${different.length} of ${originals.size} items differ: ${different.join(', ')}`)
    expect(different).toEqual(
      expect.arrayContaining([
        'topic-1',
        'topic-7',
        'topic-10',
        'user:user-1',
        'subject:topic-3-value',
      ]),
    )
    expect({ alerted, named }).toEqual({ alerted: different, named: different })
  },
  roundCount * roundMs + 2 * timeoutMs,
)
