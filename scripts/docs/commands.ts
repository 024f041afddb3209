import { buildProgram } from '../../packages/cli/src/program.ts'
import { code, escapeText, type Regions, table } from './markdown.ts'

type Command = ReturnType<typeof buildProgram>

const fullName = (command: Command): string =>
  command.parent === null ? command.name() : `${fullName(command.parent)} ${command.name()}`

function subcommands(command: Command): Command[] {
  const visible = command.createHelp().visibleCommands(command)
  return command.commands.filter(child => visible.includes(child))
}

/** Captures `outputHelp`, because `helpInformation` omits the examples and notes. */
function helpText(command: Command): string {
  let text = ''
  command.configureOutput({
    writeOut: chunk => (text += chunk),
    getOutHelpWidth: () => 100,
    getOutHasColors: () => false,
  })
  command.outputHelp()
  return text.replaceAll(/ +$/gm, '').trim()
}

const sections = (command: Command, heading: string): string[] => [
  `${heading} ${fullName(command)}\n\n\`\`\`text\n${helpText(command)}\n\`\`\``,
  ...subcommands(command).flatMap(child => sections(child, `${heading}#`)),
]

export function commandRegions(): Regions {
  const commands = subcommands(buildProgram())
  const rows = commands.map(command => [
    `[${code(command.name())}](#trimaran-${command.name()})`,
    escapeText(command.summary() || command.description()),
  ])
  const index = table(['Command', 'Description'], rows)
  return { commands: [index, ...commands.flatMap(each => sections(each, '##'))].join('\n\n') }
}
