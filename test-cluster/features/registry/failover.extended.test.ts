import { setTimeout as sleep } from 'node:timers/promises'
import { expect, onTestFinished, test } from 'vitest'
import { SchemaIdChecker } from '../../simulation/checkers/schema-ids.ts'
import { CliCluster } from '../../support/cli-cluster.ts'
import { allocatePorts } from '@trimaran/test-support/ports'
import { until } from '../../support/run.ts'

const schemaCount = 1000
const schemasPerKill = 80
const settings = {
  'log.cleaner.backoff.ms': '100',
  'log.cleaner.min.cleanable.ratio': '0',
  'log.roll.ms': '200',
}

test(
  'five writers lose and reuse no ID while leaders are killed and the topic is compacted',
  { timeout: 900_000 },
  async () => {
    const cluster = await CliCluster.up({
      port: await allocatePorts(),
      hasRegistry: true,
      settings,
    })
    onTestFinished(() => cluster.destroy())
    let turn = 0
    /** Retries on the next node, as clients with several URLs do. */
    const call = async (method, path, body?, urls = cluster.registryUrls) => {
      for (;;) {
        const json = await fetch(urls[turn++ % urls.length] + path, {
          method,
          body: JSON.stringify(body),
        })
          .then(response => response.json())
          .catch(() => null)
        if (json !== null && ![50001, 50002].includes(json.error_code)) return json
        await sleep(10)
      }
    }
    const checker = new SchemaIdChecker()
    const ids = new Set()
    let [serial, killCount] = [0, 0]
    const register = async (subject, isRetained) => {
      const schema = JSON.stringify({ type: 'string', serial: ++serial })
      const response = await call('POST', `/subjects/${subject}/versions`, { schema })
      expect(await call('GET', `/schemas/ids/${response.id}`)).toMatchObject({ schema })
      checker.acknowledged({ ...response, subject }, isRetained)
      if (isRetained) ids.add(response.id)
    }
    const write = async writer => {
      for (let n = 0; n < schemaCount / 5; n++) {
        // Writers must not finish while a node restarts, or there would be few failovers.
        while (ids.size >= (killCount + 2) * schemasPerKill) await sleep(10)
        await register(`shared-${n % 7}`, true)
        if (n % 5 !== 4) continue
        await register(`temporary-${writer}`, false)
        await call('DELETE', `/subjects/temporary-${writer}`)
        await call('DELETE', `/subjects/temporary-${writer}?permanent=true`)
      }
    }
    const killLeaders = async () => {
      while ((killCount + 2) * schemasPerKill < schemaCount) {
        await until(
          'more schemas are registered',
          () => ids.size >= (killCount + 1) * schemasPerKill,
        )
        const leader = await cluster.leaderOf('_schemas', 0)
        killCount += 1
        await sleep(100)
        process.kill(cluster.pid(leader), 'SIGKILL')
        await cluster.untilNewLeader('_schemas', 0, leader)
        await cluster.one('restart', leader)
        await cluster.whenHealed()
      }
    }
    await Promise.all([killLeaders(), ...[1, 2, 3, 4, 5].map(write)])
    expect([ids.size, killCount]).toEqual([schemaCount, 11])

    await cluster.command('down')
    await cluster.launch()
    await register('after-restart', true)
    const listings = await Promise.all(
      cluster.registryUrls.map(url => call('GET', '/schemas?limit=5000', undefined, [url])),
    )
    checker.checkListings(listings)
    expect(listings[0]).toHaveLength(schemaCount + 1)
    const records = await cluster.trimaran(
      'consume',
      '_schemas',
      '--from-beginning',
      '--exit-at-end',
    )
    const uncompacted = records.split('\n').filter(line => /temporary-.*serial/.test(line))
    expect(records).toContain('after-restart')
    expect(uncompacted.length).toBeLessThan(schemaCount / 10)
  },
)
