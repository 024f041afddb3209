/** Writes one test case for each fault, so that the names are the same in every run. */
import { printableLines } from '@trimaran/common/printable'
import type { TestReport } from '@trimaran/testkit/runners/command/spec-sweep'
import { isSetupFailure, testName } from './sweep-verdict.ts'

const elements = {
  passed: null,
  untested: 'error',
  inapplicable: 'skipped',
  'not-run': 'skipped',
  failed: 'failure',
} as const

/** XML cannot represent control characters or U+FFFE and U+FFFF, even as references. */
const escapeXml = (text: string): string =>
  printableLines(text)
    .replaceAll(/[\ufffe\uffff]/g, '\ufffd')
    .replaceAll(/[<>&"]/g, character => `&#${character.charCodeAt(0)};`)

const attributes = (values: Readonly<Record<string, string | number>>): string =>
  Object.entries(values)
    .map(([name, value]) => ` ${name}="${escapeXml(String(value))}"`)
    .join('')

const seconds = (durationMs: number): string => (durationMs / 1000).toFixed(3)

const elementOf = (report: TestReport): string | null =>
  isSetupFailure(report) ? 'error' : elements[report.outcome]

function formatTestCase(classname: string, report: TestReport): string[] {
  const { fault, message, durationMs, scenarios } = report
  const element = elementOf(report)
  const summary = { message: message.split('\n', 1).join() }
  const log = [
    ...scenarios.map(({ scenario, outcome }) => `${outcome}: ${scenario}`),
    ...(element === null && message !== '' ? [message] : []),
  ].join('\n')
  return [
    `    <testcase${attributes({ classname, name: testName(fault), time: seconds(durationMs) })}>`,
    ...(element
      ? [`      <${element}${attributes(summary)}>${escapeXml(message)}</${element}>`]
      : []),
    ...(log ? [`      <system-out>${escapeXml(log)}</system-out>`] : []),
    '    </testcase>',
  ]
}

export function formatJunit(name: string, reports: readonly TestReport[]): string {
  const count = (element: string): number =>
    reports.filter(each => elementOf(each) === element).length
  const totals = {
    name,
    tests: reports.length,
    failures: count('failure'),
    errors: count('error'),
    time: seconds(reports.reduce((sum, { durationMs }) => sum + durationMs, 0)),
  }
  return [
    '<?xml version="1.0" encoding="UTF-8"?>',
    `<testsuites${attributes(totals)}>`,
    `  <testsuite${attributes({ ...totals, skipped: count('skipped') })}>`,
    ...reports.flatMap(report => formatTestCase(name, report)),
    '  </testsuite>',
    '</testsuites>\n',
  ].join('\n')
}

/** The report of a run that could not start, as with an invalid spec. */
export const formatJunitError = (name: string, { message }: Error): string =>
  formatJunit(name, [{ fault: null, outcome: 'untested', message, scenarios: [], durationMs: 0 }])
