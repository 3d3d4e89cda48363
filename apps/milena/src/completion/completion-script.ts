import { commandLine } from '../dev/command-line';

export type CompletionShell = 'bash' | 'zsh' | 'fish';

export const COMPLETION_SHELLS: readonly CompletionShell[] = ['bash', 'zsh', 'fish'];

/**
 * Returns the shell script that installs completion for `milena`. If there is no such command, the script defines it as
 * a function that runs `argv`. Candidates come from `milena __complete`; without any, the shell completes file names.
 */
export function completionScript(shell: CompletionShell, argv: readonly string[]): string {
  const milena = commandLine(argv);
  const scripts: Readonly<Record<CompletionShell, string>> = {
    bash: `# source <(milena completion bash)
type milena >/dev/null 2>&1 || milena() { ${milena} "$@"; }
_milena() {
  local line="\${COMP_LINE:0:COMP_POINT}" words
  # COMP_WORDS would be cut at the colon of an address.
  read -ra words <<<"$line"
  [[ $line == *[[:space:]] ]] && words+=("")
  local IFS=$'\\n'
  COMPREPLY=($(${milena} __complete -- "\${words[@]:1}" 2>/dev/null | cut -f 1))
}
complete -o default -F _milena milena
`,
    zsh: `# source <(milena completion zsh)
(( $+functions[compdef] )) || { autoload -Uz compinit && compinit; }
type milena >/dev/null 2>&1 || milena() { ${milena} "$@"; }
_milena() {
  local -a candidates
  local word text
  while IFS=$'\\t' read -r word text; do
    candidates+=("\${word//:/\\\\:}:\${text}")
  done < <(${milena} __complete -- "\${(@)words[2,CURRENT]}" 2>/dev/null)
  if (( $#candidates )); then _describe milena candidates; else _files; fi
}
compdef _milena milena
`,
    fish: `# milena completion fish | source
type -q milena; or function milena; ${milena} $argv; end
function __milena_complete
  set -l words (commandline -opc) (commandline -ct)
  ${milena} __complete -- $words[2..-1] 2>/dev/null
end
complete -c milena -a '(__milena_complete)'
`,
  };
  return scripts[shell];
}
