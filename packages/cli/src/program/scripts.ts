import { defineCommand } from './define-command.ts'

export const scripts = defineCommand('scripts', {
  description: "write Kafka's scripts (kafka-topics.sh and the others) into a directory",
  summary: 'install kafka-topics.sh and other Kafka scripts in a directory',
  arguments: ['<directory>'],
  examples: ['trimaran scripts kafka/bin', 'PATH=$PATH:$PWD/kafka/bin'],
  load: async () => (await import('@trimaran/kafka-scripts/write')).writeScripts,
})

/**
 * Declared only for the help: `run` in program.ts executes it before Commander can parse Kafka's
 * options.
 */
export const script = defineCommand('script', {
  description: "run one of Kafka's scripts with Kafka's options",
  arguments: ['<name>', '[arguments...]'],
  examples: ['trimaran script kafka-topics.sh --list'],
  load: async () => (await import('@trimaran/kafka-scripts/run')).runScript,
})

export const completion = defineCommand('completion', {
  description: 'print a shell completion script for commands, options, topics and groups',
  summary: 'print a shell completion script',
  arguments: ['<bash|zsh|fish>'],
  examples: [
    'source <(trimaran completion bash)    # in ~/.bashrc',
    'source <(trimaran completion zsh)     # in ~/.zshrc, after compinit',
    'trimaran completion fish > ~/.config/fish/completions/trimaran.fish',
  ],
  load: async () => (await import('../completion/scripts.ts')).printScript,
})
