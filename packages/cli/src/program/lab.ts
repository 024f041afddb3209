import { defineCommand, wholeNumber, withDefault } from './define-command.ts'

export const lab = defineCommand('lab', {
  description: 'run a temporary cluster under load, and inject faults from the browser',
  summary: 'inject faults into a temporary cluster from the browser',
  options: {
    '--console-port <port>': wholeNumber('port of the web console (default: any free port)', 1),
    '-p, --port <port>': withDefault(
      39_092,
      wholeNumber("the cluster's port, as in `cluster up`", 1),
    ),
    '--rate <records/s>': withDefault(60, wholeNumber('initial produce rate', 0)),
  },
  examples: ['trimaran lab', 'trimaran lab --rate 6 --console-port 9000'],
  notes: () =>
    'The console listens on loopback only. Ctrl-C stops the lab and deletes its files.\n',
  load: async () => (await import('../commands/lab.ts')).runLab,
})
