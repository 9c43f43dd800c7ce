// The machine service: which machines run the cluster's daemons, the tokens that let more of them in, and copies kept apart by host.
import type { Command, CommandRequest, CommandResult, MonContext, MonService } from '../common/service.ts'
import { announce, join, update } from './admission.ts'
import type { MachineDependencies } from './dependencies.ts'
import { listMachines } from './overview.ts'
import { PREFIX, Records } from './records.ts'
import { drain, forgetUnconfirmed, remove } from './removal.ts'
import { spreadReplicas } from './replica-placement.ts'
import { createToken, expireTokens, listTokens, revokeToken } from './tokens.ts'

export interface MachineService extends MonService {
  /** How many machines there are beside the first. */
  readonly joined: number
}

export function createMachineService(others: Omit<MachineDependencies, 'records'>): MachineService {
  const records = new Records()
  const parts: MachineDependencies = { ...others, records }
  const command = (
    words: string,
    permission: 'r' | 'rw',
    args: readonly string[],
    description: string,
    run: (parts: MachineDependencies, request: CommandRequest, context: MonContext) => CommandResult,
  ): Command => ({ prefix: `machine ${words}`, permission, args, description, run: (request, context) => run(parts, request, context) })
  return {
    name: PREFIX,
    get joined() {
      return records.machines.filter(({ uuid }) => uuid !== parts.monmap.map.fsid).length
    },
    commands: [
      command('ls', 'r', [], 'list the machines, their daemons, and what would stop without each', listMachines),
      command('drain', 'rw', ['name'], 'move all data away from a machine', drain),
      command('rm', 'rw', ['name', 'sure?'], 'remove a machine that is gone for good, with its OSDs, monitors and keys', remove),
      command(
        'token create',
        'rw',
        ['ttl?', 'kinds?'],
        "make a token for 'sepiola join', good for 24h unless TTL says otherwise",
        createToken,
      ),
      command('token ls', 'r', [], 'list the tokens that are good', listTokens),
      command('token rm', 'rw', ['id'], 'revoke a token', revokeToken),
      command('announce', 'rw', [], "sent by 'sepiola up': what all machines have in common", announce),
      command('join', 'rw', [], "sent by 'sepiola join': admit a machine", join),
      command('update', 'rw', ['name'], 'sent by a machine that has joined, at each start: the daemons that it has', update),
    ],
    refresh: (store) => records.refresh(store),
    onDeposed: () => records.dropPending(),
    hasPending: () => records.hasPending,
    takePending: () => records.takePending(),
    tick(context) {
      if (!context.isLeader || !parts.osdmap.map) return
      expireTokens(parts, context)
      forgetUnconfirmed(parts, context)
      spreadReplicas(parts, context)
    },
  }
}
