/**
 * The shell completion scripts. They delegate every completion to `trimaran __complete`, so they
 * remain valid after an upgrade. Each output line is a word, a tab and a description. Exit code 3
 * makes the shell complete file names instead.
 */
import { UsageError } from '@trimaran/common/tool'

export const filesExitCode = 3

const bash = `# trimaran for bash: source <(trimaran completion bash)
_trimaran() {
  local answer word program=\${COMP_WORDS[0]/#\\~/$HOME}
  COMPREPLY=()
  answer=$("$program" __complete bash "\${COMP_WORDS[@]:1:COMP_CWORD}" 2>/dev/null </dev/null)
  [[ $? == ${filesExitCode} ]] && return
  compopt +o default 2>/dev/null
  while IFS=$'\\t' read -r word _; do
    [[ -n $word ]] && printf -v word %q "$word" && COMPREPLY+=("$word")
  done <<<"$answer"
  return 0
}
complete -o default -F _trimaran trimaran
`

const zsh = `#compdef trimaran
# trimaran for zsh, after compinit: source <(trimaran completion zsh)
_trimaran() {
  local answer line
  local -a found
  answer=$(\${~words[1]} __complete zsh "\${(@Q)words[2,CURRENT-1]}" "\${(Q)PREFIX}" 2>/dev/null </dev/null)
  if (( $? == ${filesExitCode} )); then
    compset -P '--*='
    _files
    return
  fi
  for line in \${(f)answer}; do
    found+=("\${\${\${line%%$'\\t'*}//\\\\/\\\\\\\\}//:/\\\\:}\${\${line#*$'\\t'}:+:\${line#*$'\\t'}}")
  done
  _describe trimaran found
}
if [[ $funcstack[1] == _trimaran ]]; then _trimaran "$@"; else compdef _trimaran trimaran; fi
`

const fish = `# trimaran for fish: trimaran completion fish | source
function __trimaran_complete
    set -l words (commandline -opc)
    set -l word (commandline -ct)
    set -l program (string replace -r '^~' $HOME -- $words[1])
    set -e words[1]
    $program __complete fish $words "$word" 2>/dev/null </dev/null
    if test $status -eq ${filesExitCode}
        set -l flag (string match -r -- '^--[^=]+=' "$word")
        set -l path (string replace -r -- '^--[^=]+=' '' "$word")
        printf '%s\\n' "$flag"(__fish_complete_path "$path")
    end
end
complete -c trimaran -f -a '(__trimaran_complete)'
`

const scripts = new Map(Object.entries({ bash, zsh, fish }))

export function printScript(shell: string): void {
  const script = scripts.get(shell)
  if (script === undefined)
    throw new UsageError(
      `Unsupported shell "${shell}". Completion is available for bash, zsh and fish.`,
    )
  process.stdout.write(script)
}
