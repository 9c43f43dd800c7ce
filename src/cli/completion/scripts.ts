// The completion script of each shell. Each script embeds the command table and selects rows by the words typed so far, ignoring options. A
// word that starts with a dash is completed from the options of those commands. Any other word is completed as the next command word, or
// else as a file name.

/** Flags that take a value. The value must not be mistaken for a command word. */
const WITH_VALUE = '--dir --mon -m --keyring -k --name -n --id --format -f -p --pool -c --conf --protocol --connect-timeout --tls-ca'.split(
  ' ',
)
const COMMON = '--dir --mon --keyring --name --format --help'

const bash = (table: string): string => `# sepiola completion: source <(sepiola completion), in ~/.bashrc or ~/.zshrc
if [ -n "\${ZSH_VERSION-}" ]; then
  command -v compdef >/dev/null || { autoload -Uz compinit && compinit; }
  autoload -Uz bashcompinit && bashcompinit
fi
_sepiola_commands='${table}'
_sepiola() {
  local typed='' found='' word name options i current="\${COMP_WORDS[COMP_CWORD]}"
  COMPREPLY=()
  for ((i = 1; i < COMP_CWORD; i++)); do
    word="\${COMP_WORDS[i]}"
    case "$word" in
      --) return ;;
      ${WITH_VALUE.join(' | ')})
        # bash makes three words of --dir=D.
        if [ "\${COMP_WORDS[i + 1]}" = '=' ]; then i=$((i + 2)); else i=$((i + 1)); fi
        [ "$i" -lt "$COMP_CWORD" ] || return 0 ;;
      -* | help) ;;
      *) typed+="$word " ;;
    esac
  done
  case "$current" in -*) [ "\${typed%% *}" = test ] || found='${COMMON}' ;; esac
  while IFS=: read -r name options; do
    case "$current" in
      -*) case "$typed" in "$name"*) found+=" $options" ;; esac ;;
      *) case "$name" in "$typed"?*) name="\${name#"$typed"}"; found+=" \${name%% *}" ;; esac ;;
    esac
  done <<< "$_sepiola_commands"
  COMPREPLY=($(printf '%s\\n' "$found" | tr ' ' '\\n' | sort -u | while read -r word; do
    case "$word" in ('') ;; ("$current"*) printf '%s\\n' "$word" ;; esac
  done))
}
complete -o default -F _sepiola sepiola
`

const fish = (table: string): string => `# sepiola completion fish | source, in ~/.config/fish/config.fish
set -g __sepiola_commands (string split \\n '${table}')
function __sepiola_words
  set -l typed ''
  set -l isValue 0
  for word in (commandline -opc)[2..]
    if test $isValue = 1
      set isValue 0
    else if contains -- $word --
      return 1
    else if contains -- $word ${WITH_VALUE.join(' ')}
      set isValue 1
    else if not string match -qr -- '^(-|help$)' $word
      set typed "$typed$word "
    end
  end
  test $isValue = 0; or return 1
  if string match -q -- '-*' (commandline -ct)
    string match -q -- 'test *' $typed; or string split ' ' -- '${COMMON}'
    for line in $__sepiola_commands
      set -l parts (string split : -- $line)
      string match -q -- "$parts[1]*" $typed; and string split -n ' ' -- $parts[2]
    end
    return 0
  end
  string replace -rf -- '^'(string escape --style=regex -- "$typed")'([^ :]+) .*' '$1' $__sepiola_commands
end
complete -c sepiola -e
complete -c sepiola -f -n '__sepiola_words >/dev/null' -a '(__sepiola_words)'
`

const powershell = (table: string): string => `# sepiola completion powershell | Out-String | Invoke-Expression, in $PROFILE
Register-ArgumentCompleter -Native -CommandName sepiola, sepiola.cmd, sepiola.ps1 -ScriptBlock {
  param($current, $command, $cursor)
  $commands = '${table}' -split '\\r?\\n'
  $typed = ''
  $isValue = $false
  foreach ($element in $command.CommandElements | Select-Object -Skip 1 | Where-Object { $_.Extent.EndOffset -lt $cursor }) {
    $word = $element.Extent.Text
    if ($isValue) { $isValue = $false }
    elseif ($word -eq '--') { return }
    elseif ($word -cin ${WITH_VALUE.map((flag) => `'${flag}'`).join(', ')}) { $isValue = $true }
    elseif ($word -notmatch '^(-|help$)') { $typed += "$word " }
  }
  if ($isValue) { return }
  $isOption = $current.StartsWith('-')
  $found = @(if ($isOption -and -not $typed.StartsWith('test ')) { '${COMMON}' -split ' ' })
  foreach ($line in $commands) {
    $name, $options = $line -split ':'
    if ($isOption) { if ($typed.StartsWith($name)) { $found += $options -split ' ' } }
    elseif ($name.StartsWith($typed)) { $found += ($name.Substring($typed.Length) -split ' ')[0] }
  }
  $found | Where-Object { $_ -and $_.StartsWith($current) } | Sort-Object -Unique
}
`

export const scripts: Readonly<Record<string, (table: string) => string>> = { bash, zsh: bash, fish, powershell }
