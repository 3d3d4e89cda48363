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
  local rest
  COMPREPLY=()
  # Bash replaces $2, which may be only the end of the word. Each line is the quoted text to append to it.
  while IFS= read -r rest; do
    COMPREPLY+=("$2$rest")
  done < <(${milena} __complete --bash-line="\${COMP_LINE:0:COMP_POINT}" 2>/dev/null)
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
    word=\${word//\\\\/\\\\\\\\}
    candidates+=("\${word//:/\\\\:}:\${text}")
  done < <(${milena} __complete -- "\${(@Q)words[2,CURRENT-1]}" "\${(Q)PREFIX}" 2>/dev/null)
  if (( $#candidates )); then _describe milena candidates; else _files; fi
}
compdef _milena milena
`,
    fish: `# milena completion fish | source
type -q milena; or function milena; ${milena} $argv; end
function __milena_complete
  set -l words (commandline -opc)
  set -l current (commandline -ct | string unescape)
  set -l candidates (${milena} __complete -- $words[2..] "$current" 2>/dev/null)
  if set -q candidates[1]; printf '%s\\n' $candidates; else; __fish_complete_path "$current"; end
end
complete -c milena -f -a '(__milena_complete)'
`,
  };
  return scripts[shell];
}
