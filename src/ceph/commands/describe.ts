// The reply to `get_command_descriptions`, which the `ceph` tool uses to validate and name the arguments of a command.
import type { CommandParameter, Replies } from '../../base/commands/replies.ts'

export interface Signature {
  readonly prefix: string
  readonly description: string
  readonly permission: 'r' | 'rw'
  /** Each argument is `NAME[?*][:TYPE]`. TYPE is a Ceph type (`Int`, `Poolname`; default `String`) or a list of choices (`plain|tree`). */
  readonly args: readonly string[]
  /** Whether `ceph --help` omits the command. */
  readonly isHidden?: boolean
  /** Whether `ceph` sends the command to the manager. */
  readonly isOfManager?: boolean
}

export const DESCRIBE = 'get_command_descriptions'
const OF_MANAGER = 8
const HIDDEN = 32

function describeArgument(argument: string): CommandParameter {
  const [head = '', type = 'String'] = argument.split(':')
  const name = head.replace(/[?*]$/, '')
  return {
    name,
    ...(/^[A-Z]/.test(type) ? { type: `Ceph${type}` } : { type: 'CephChoices', strings: type }),
    ...(head.endsWith('*') && { n: 'N' }),
    ...(head !== name && { req: 'false' }),
  }
}

export function describeCommands(signatures: readonly Signature[]): string {
  const described = signatures.map(({ prefix, description, permission, args, isHidden, isOfManager }, i) => {
    const words = prefix.split(' ')
    const sig = [...words, ...args.map(describeArgument)]
    return [
      `cmd${String(i).padStart(3, '0')}`,
      { sig, help: description, module: words[0], perm: permission, flags: (isHidden ? HIDDEN : 0) | (isOfManager ? OF_MANAGER : 0) },
    ] as const
  })
  return JSON.stringify(Object.fromEntries(described) satisfies Replies['get_command_descriptions'])
}
