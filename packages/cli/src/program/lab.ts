import { verb, wholeNumber, withDefault } from './verb.ts'

export const lab = verb('lab', {
  description: 'watch a throw-away cluster under load, and break it with a click',
  options: {
    '--console-port <port>': wholeNumber('port of the page (default: a free one)', 1),
    '-p, --port <port>': withDefault(
      39_092,
      wholeNumber("the cluster's port, as in `cluster up`", 1),
    ),
    '--rate <records/s>': withDefault(60, wholeNumber('rate of the load at first', 0)),
  },
  examples: ['trimaran lab', 'trimaran lab --rate 6 --console-port 9000'],
  notes: () => 'The page is served on loopback only. Ctrl-C ends the lab and removes its files.\n',
  load: async () => (await import('../commands/lab.ts')).runLab,
})
