import { UsageError } from '@trimaran/common/tool'
import { defineCommand, oneOf, type OptionSpec, repeatable, wholeNumber } from './define-command.ts'

/** Without this, a user would take "unknown option" to mean that no run is strict. */
const removedStrict: OptionSpec<never> = {
  help: '',
  configure: option =>
    option.hideHelp().argParser(() => {
      throw new UsageError(
        '--strict is now the only behavior. Remove it, and list accepted gaps in the spec, in except.',
      )
    }),
}

export const test = defineCommand('test', {
  description: 'run an application in any language under faults, and check its delivery guarantees',
  summary: "check an application's delivery guarantees under faults",
  arguments: [
    ['<file>', 'a YAML or JSON spec with the input and the expected guarantees'],
    ['<command...>', 'the application and its arguments, after --'],
  ],
  options: {
    '--fault <name>': repeatable('run only this fault, after the run without faults'),
    '--scenario <name>': repeatable('run only this scenario, by the name that its failure prints'),
    '--strict': removedStrict,
    '--all-faults': 'add the opt-in faults, except those that the spec must include',
    '--profile <name>': oneOf(['full', 'quick'], 'quick leaves out the slower faults'),
    '--shard <n/m>': 'run only one part of the faults, such as 2/3',
    '--bail': 'run the quick faults first, and stop all jobs at the first failure',
    '--junit <file>': 'write a JUnit XML report',
    '--jobs <count>': wholeNumber(
      'faults to run at the same time (default: 4 if they can overlap, or 1)',
      1,
    ),
  },
  examples: [
    'trimaran test billing.yaml -- python billing.py',
    'trimaran test billing.yaml --junit report.xml -- java -jar billing.jar',
  ],
  notes: () => `The application finds the cluster in KAFKA_BROKERS. A minimal spec:
  input: { topic: orders, count: 10 }
  expect: { topic: invoices, guarantee: at-least-once }

Exit codes: 0 passed, 1 failed without faults, 2 invalid spec,
3 a command does not work, 4 failed under a fault, 5 a fault applies but is untested.`,
  load: async () => (await import('../commands/test.ts')).runTest,
})
