import { configCaps, describeCap } from '@trimaran/config/config-caps'
import { fallbackBehaviorOf, classifyIneffectiveKey } from '@trimaran/config/ineffective-keys'
import { rejectedKeys } from '@trimaran/config/known-keys'
import type { ConfigDef } from '../../packages/metadata/src/configs/config-def.ts'
import {
  brokerConfigs,
  dynamicOnlyBrokerConfigs,
} from '../../packages/metadata/src/configs/config-tables.ts'
import {
  dynamicSecurityProblem,
  isDynamicTlsKey,
} from '../../packages/metadata/src/configs/dynamic-security.ts'
import { groupConfigs } from '../../packages/metadata/src/configs/group-keys.ts'
import { objectStoreConfigs } from '../../packages/config/src/object-store-config.ts'
import { trimaranConfigs } from '../../packages/metadata/src/configs/settings.ts'
import { topicConfigs } from '../../packages/metadata/src/configs/topic-config-table.ts'
import { code, codeList, escapeText, readSource, type Regions, table } from './markdown.ts'

const updateModes = { readOnly: 'read-only', perBroker: 'per-broker', clusterWide: 'cluster-wide' }

/** These keys are supported only for some values or sources, which the tables do not record. */
const partlySupported: Readonly<Record<string, string>> = {
  'authorizer.class.name': "Kafka's built-in authorizer only",
  'config.providers': 'built-in providers only; dynamic values are ignored',
  'group.share.assignors': '`simple` only',
  'group.streams.assignors': '`sticky` only',
  'replica.selector.class': '`RackAwareReplicaSelector` only',
  'sasl.enabled.mechanisms': 'no GSSAPI',
  'ssl.provider': 'only `SunJSSE` is accepted',
  'ssl.trustmanager.algorithm':
    'a custom algorithm prevents startup if the listener authenticates client certificates',
}

function brokerSupport({ name, type }: ConfigDef): string {
  if (rejectedKeys.includes(name)) return 'rejected'
  if (name === 'security.providers') return 'rejected with TLS'
  if (name in partlySupported) return `partial: ${partlySupported[name]}`
  if (configCaps.some(({ keys }) => keys.includes(name)))
    return 'supported, with a [limit](#limits-on-configured-values)'
  switch (classifyIneffectiveKey(name)) {
    case 'unsupported':
      return `unsupported: ${fallbackBehaviorOf(name)}`
    case 'tuning':
      return 'no effect'
    case null:
      return type === 'class' ? 'partial: custom Java classes cannot run' : 'supported'
  }
}

/** A topic or group key has the status of the broker key that supplies its default. */
function overrideSupport(def: ConfigDef): string {
  return brokerSupport({ ...def, name: def.brokerSynonyms[0] ?? def.name })
}

function brokerUpdateMode({ name, dynamic }: ConfigDef): string {
  if (isDynamicTlsKey(name)) return updateModes.perBroker
  if (isDynamicTlsKey(`listener.name.example.${name}`)) return 'per-listener'
  const problem = dynamicSecurityProblem(name, { isForAllBrokers: false, isSecured: true })
  return updateModes[problem === null ? dynamic : 'readOnly']
}

/** Returns a link to the note for each key that is named before the colon of a list item. */
function noteLinks(page: string): Map<string, string> {
  const links = new Map<string, string>()
  for (const section of page.split(/^#+ /m)) {
    const anchor = section.slice(0, section.indexOf('\n')).toLowerCase().replaceAll(' ', '-')
    for (const [subject] of section.matchAll(/^- (?:`[\w.]+`,?\s*)+:/gm)) {
      for (const [key] of subject.matchAll(/[\w.]+/g)) {
        if (!brokerConfigs.has(key) && !trimaranConfigs.has(key))
          throw new Error(`a note describes the unknown key ${key}`)
        links.set(key, ` ([note](#${anchor}))`)
      }
    }
  }
  return links
}

function defaultText({ defaultValue, brokerSynonyms }: ConfigDef): string {
  const value = defaultValue === null ? 'none' : defaultValue === '' ? 'empty' : code(defaultValue)
  return brokerSynonyms.length === 0 ? value : `${value}, from ${codeList(brokerSynonyms)}`
}

export function configRegions(): Regions {
  const notes = noteLinks(readSource('docs/reference/configs.md'))
  const configTable = (
    defs: ReadonlyMap<string, ConfigDef>,
    updateMode = brokerUpdateMode,
    support = brokerSupport,
  ): string =>
    table(
      ['Key', 'Type', 'Default', 'Update mode', 'Status', 'Description'],
      [...defs.values()]
        .toSorted((a, b) => (a.name < b.name ? -1 : 1))
        .map(def => [
          code(def.name),
          /^[^a-z]/.test(def.validText) ? `${def.type} ${code(def.validText)}` : def.type,
          defaultText(def) + (notes.get(def.name) ?? ''),
          updateMode(def),
          support(def),
          escapeText(def.doc),
        ]),
    )
  return {
    limits: table(
      ['Keys', 'Effective value'],
      configCaps.map(cap => [codeList(cap.keys), escapeText(describeCap(cap))]),
    ),
    broker: configTable(brokerConfigs),
    'dynamic-only': configTable(dynamicOnlyBrokerConfigs),
    additional: configTable(new Map([...trimaranConfigs, ...objectStoreConfigs])),
    topic: configTable(topicConfigs, () => 'per-topic', overrideSupport),
    group: configTable(groupConfigs, () => 'per-group', overrideSupport),
  }
}
