import type { Command } from 'commander'

/**
 * The top-level help must fit an 80 × 24 terminal, so only these commands get a description. The
 * others are listed by name.
 */
const describedCommands = new Set([
  'cluster',
  'console',
  'why',
  'topics',
  'produce',
  'consume',
  'groups',
  'brokers',
  'configs',
  'start',
  'perf',
  'chaos',
  'scripts',
])

export function topLevelHelp({ commands }: Command): string {
  const lines = commands
    .filter(each => describedCommands.has(each.name()))
    .map(each => `  ${each.name().padEnd(14)}${each.summary() || each.description()}`)
  const others = commands.map(each => each.name()).filter(name => !describedCommands.has(name))
  const wrapped = others.join(', ').match(/\S.{0,71}(?= |$)/g) ?? []
  return `Usage: trimaran [-b host:port | --context name] <command> [options]
A Kafka-compatible, Raft-replicated cluster, and tools for any Kafka cluster.

${lines.join('\n')}

Also:   ${wrapped.join('\n        ')}
Start:  trimaran cluster up
More:   trimaran <command> --help, trimaran --version
`
}
