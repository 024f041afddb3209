import type { Command } from 'commander'
import type { CommandDefinition } from './define-command.ts'

export interface HelpSection {
  readonly heading: string
  readonly commands: readonly CommandDefinition[]
}

/** Each command takes one line, so a description of over 64 characters needs a `summary`. */
export function topLevelHelp(program: Command, sections: readonly HelpSection[]): string {
  const blocks = sections.map(({ heading, commands }) => {
    const lines = program.commands
      .filter(each => commands.some(({ names }) => names.includes(each.name())))
      .map(each => `  ${each.name().padEnd(14)}${each.summary() || each.description()}`)
    return [`${heading}:`, ...lines].join('\n')
  })
  return `Usage: trimaran [-b host:port | --context name] <command> [options]
A Kafka-compatible, Raft-replicated cluster, and tools for any Kafka cluster.

${blocks.join('\n\n')}

Start:  trimaran cluster up
More:   trimaran <command> --help, trimaran --version
`
}
