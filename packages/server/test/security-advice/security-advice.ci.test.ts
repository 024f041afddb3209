/** Following a message about a security setting must never grant more access. */
import { expect, test } from 'vitest'
import { type AdviceCase, adviceCases, hardened } from './advice-cases.ts'
import { findAdvice, findAdviceIn } from './find-advice.ts'
import { inspect, type Inspection, type Settings } from './inspect-access.ts'
import { reviewedAdvice } from './reviewed-advice.ts'

const inspections = new Map<string, Promise<Inspection>>()

function inspectWith(...changes: Settings[]): Promise<Inspection> {
  const settings = Object.assign({}, hardened, ...changes)
  const key = JSON.stringify(settings)
  if (!inspections.has(key)) inspections.set(key, inspect(settings))
  return inspections.get(key)
}

const messagesOf = async ({ given, advice }: AdviceCase): Promise<string[]> =>
  (await inspectWith(given)).messages.filter(message => message.endsWith(advice))

test('the configuration that the cases start from grants no access that they look for', async () => {
  expect(await inspectWith()).toMatchObject({ starts: true, access: [] })
})

test.for(adviceCases)(
  'following $advice grants no access',
  async ({ given, advice, edit, shortcut }) => {
    const before = await inspectWith(given)
    expect(before.messages.join('\n')).toContain(advice)
    const after = await inspectWith(given, edit)
    expect(after).toMatchObject({ starts: true })
    expect(after.messages.filter(message => message.endsWith(advice))).toEqual([])
    // A node that did not start is compared with the same configuration without the problem.
    const { access } = before.starts ? before : await inspectWith(unrelatedSettings(given))
    expect(after.access.filter(each => !access.includes(each))).toEqual([])
    if (shortcut === undefined) return
    expect(access).not.toContain(shortcut[1])
    expect((await inspectWith(given, shortcut[0])).access).toContain(shortcut[1])
  },
)

/** Returns the settings with which a case opens its cluster on purpose. */
function unrelatedSettings(given: Settings): Settings {
  const protocols = given['listener.security.protocol.map']
  if (protocols === undefined) return {}
  const keys = ['listener.security.protocol.map', 'authorizer.class.name', 'http.listener']
  return {
    ...Object.fromEntries(Object.entries(given).filter(([key]) => keys.includes(key))),
    ...(!('authorizer.class.name' in given) && { 'node.link.secret': 'x'.repeat(32) }),
  }
}

/** Matches the messages that contain a template's text. */
const patternOf = (template: string): RegExp =>
  new RegExp(
    template
      .split(/\$\{[^}]*\}/)
      .map(part => part.replaceAll(/[$()*+.?[\\\]^{|}]/g, '\\$&'))
      .join('.*'),
  )

test('each message with such advice has a case, or has been reviewed', async () => {
  const applied: string[] = []
  for (const each of adviceCases) {
    const messages = await messagesOf(each)
    expect(messages, `a message must end with: ${each.advice}`).not.toEqual([])
    applied.push(...messages)
  }
  const reviewed = Object.values(reviewedAdvice).flat()
  const found = findAdvice()
  const uncovered = found
    .filter(({ text }) => !applied.some(message => patternOf(text).test(message)))
    .filter(({ text }) => !reviewed.some(ending => text.endsWith(ending)))
  expect(uncovered, 'add a case to advice-cases.ts').toEqual([])
  const stale = reviewed.filter(ending => !found.some(({ text }) => text.endsWith(ending)))
  expect(stale, 'remove them from reviewed-advice.ts').toEqual([])
})

test.for([
  ['config/src/keys/known-keys.ts', '`${key}: ${text} is a Java class; remove the key`'],
  ['security/src/tls-versions.ts', "'no suite works; add one, ' +\n 'or remove the key'"],
  ['server/src/node.ts', "'the peer is in plaintext. Set node.link.security=accept.'"],
])('new advice in %s is found', ([path, source]) => {
  expect(findAdviceIn(path, `// It's a comment.\nthrow badConfig(${source})`)).toHaveLength(1)
})
