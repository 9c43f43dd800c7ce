// Answers the commands that are for every MDS, whether it serves a rank or stands by: `ceph tell mds.NAME version`. All else is for the rank, and refused without one.
import type { MessageBody, pb } from '../../proto/mod.ts'
import {
  type MdsPerfDump,
  mayCommandMds,
  negativeErrno,
  parseCommandJson,
  perfSelection,
  SepiolaError,
  utf8,
  version,
} from '../base/mod.ts'
import { rankCommands } from './core/commands.ts'

export interface DaemonState {
  readonly name: string
  readonly gid: number
  /** As the map has it: "up:standby". */
  readonly state: string
  /** -1: none. */
  readonly rank: number
  readonly fsName: string
  readonly mapEpoch: number
  /** Its rank's journal has been read, so that the rank can answer. */
  readonly serves: boolean
  readonly counters: MdsPerfDump
}
type CommandArgs = Readonly<Record<string, unknown>>
interface CommandReply {
  readonly body: MessageBody<'MdsCommandReply'>
  readonly data: Uint8Array
}

const commands: Readonly<Record<string, (me: DaemonState, words: CommandArgs) => unknown>> = {
  help: () => [...Object.keys(commands), ...rankCommands].sort(),
  version: () => ({ version }),
  'perf dump': ({ counters }, words) => perfSelection(counters, words),
  status: ({ name, gid, state, rank, fsName, mapEpoch }) => ({
    name,
    whoami: rank,
    id: gid,
    state,
    fs_name: fsName,
    mdsmap_epoch: mapEpoch,
  }),
}

function argsOf(cmd: string): CommandArgs {
  try {
    return parseCommandJson(cmd)
  } catch {
    return { prefix: '' }
  }
}

/** Undefined: the rank answers. */
export function daemonCommandReply(
  me: DaemonState,
  from: { peer: string; caps: string },
  { tid, cmd }: pb.MdsCommand,
): CommandReply | undefined {
  const answer = (rc: number, outs: string, out?: unknown): CommandReply => ({
    body: { tid, rc, outs },
    data: out === undefined ? new Uint8Array(0) : utf8(JSON.stringify(out)),
  })
  const words = argsOf(cmd)
  const prefix = String(words['prefix'])
  const command = Object.hasOwn(commands, prefix) ? commands[prefix] : undefined
  if (!command && me.serves) return undefined
  if (!mayCommandMds(from.caps)) return answer(negativeErrno('EACCES'), `${from.peer} may not command this MDS`)
  if (!command) return answer(negativeErrno('EAGAIN'), `mds.${me.name} is ${me.state}: only who serves a file system answers '${prefix}'`)
  try {
    return answer(0, '', command(me, words))
  } catch (error) {
    if (!(error instanceof SepiolaError)) throw error
    return answer(negativeErrno(error.code), error.message)
  }
}
