// `sepiola completion`: a script for bash and zsh that completes commands. It has their names in itself, so that no key press starts a program.
import { cephTool } from './ceph/tool.ts'
import { clusterTool } from './cluster-usage.ts'
import type { Tool } from './common/tool.ts'
import { fsTool } from './fs/usage.ts'
import { radosTool } from './rados/usage.ts'
import { rbdTool } from './rbd/words.ts'
import { radosgwAdminTool, rgwTool } from './rgw/words.ts'

const own = [
  'up',
  'down',
  'dashboard',
  'thrash',
  'lab',
  'locate',
  'objectstore fsck',
  'objectstore list',
  'objectstore export',
  'crushtool',
  'tell',
  'help',
  'completion',
]

/** Every command, as it is typed. */
function commandNames(): string[] {
  const of = (tool: Tool): string[] => Object.keys(tool.usages).map((name) => (tool.name === '' ? name : `${tool.name} ${name}`))
  return [...new Set([...own, ...[cephTool, clusterTool, radosTool, rbdTool, fsTool, rgwTool, radosgwAdminTool].flatMap(of)])].sort()
}

export const completionScript = (): string => `# sepiola completion: source <(sepiola completion), in ~/.bashrc or ~/.zshrc
if [ -n "\${ZSH_VERSION-}" ]; then autoload -Uz bashcompinit && bashcompinit; fi
_sepiola_commands='${commandNames().join('\n')}'
_sepiola() {
  local typed='' word name rest i current="\${COMP_WORDS[COMP_CWORD]}"
  for ((i = 1; i < COMP_CWORD; i++)); do
    word="\${COMP_WORDS[i]}"
    case "$word" in
      --dir | --mon | -m | --keyring | -k | --name | -n | --id | --format | -f | -p | --pool | -c | --conf | --connect-timeout) ((i++)) ;;
      -* | help) ;;
      *) typed+="$word " ;;
    esac
  done
  COMPREPLY=()
  while IFS= read -r name; do
    case "$name" in
      "$typed$current"*)
        rest="\${name#"$typed"}"
        COMPREPLY+=("\${rest%% *}") ;;
    esac
  done <<< "$_sepiola_commands"
  if [ \${#COMPREPLY[@]} -gt 0 ]; then COMPREPLY=($(printf '%s\\n' "\${COMPREPLY[@]}" | sort -u)); fi
}
complete -o default -F _sepiola sepiola
`
