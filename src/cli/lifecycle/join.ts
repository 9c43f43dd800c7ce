// `sepiola join` and `sepiola leave`: add this machine to an existing cluster, and remove it.
import { resolve } from 'node:path'
import { hasCluster, type Invitation, joinCluster, leave, readToken } from '../../../cluster/mod.ts'
import { parseMonHosts, SepiolaError, textOf } from '../../base/mod.ts'
import { keyringNamedIn } from '../common/conf.ts'
import { type Globals, parseFlags } from '../common/globals.ts'
import { type CliIo, UsageError } from '../common/io.ts'
import { asUsage, checkUsage, machineFlags, machineOptions, progressLine, serve, toggleFlag } from './up.ts'

const joinUsage = 'sepiola join (--token TOKEN | --token-file FILE | --mon HOST:PORT,... --keyring FILE) [--dir D] [OPTIONS]'

export const joinHelp = `usage: ${joinUsage}

Adds this machine to a cluster on another machine, and starts daemons for it. Prepare that machine with 'sepiola cluster open' or --host.
By default the machine runs three OSDs. If you pass any of --disk, --osds, --mons, --mds and --rgw, it runs only the daemons that you specify.
To restart the daemons later, run the command again with the same data directory. That needs no token.
The same command without flags finishes a join that was interrupted.

Credentials:
  --token TOKEN              a join token from 'sepiola cluster open' or 'sepiola machine token create' (default: $SEPIOLA_TOKEN)
  --token-file FILE          read the token from a file; - means standard input
  --keyring FILE             a copy of the first machine's keyring, instead of a token; requires --mon; it is saved in the data directory
  --mon HOST:PORT,...        the monitor addresses; overrides the addresses in a token

Daemons:
  --dir D                    this machine's data directory (default: $SEPIOLA_DIR, or ./sepiola-data)
  --osds N                   the number of OSDs on this machine
  --disk PATH                run one OSD on the disk that is mounted at PATH; can be repeated; a disk from another machine keeps its data
  --mons N                   the number of monitors on this machine
  --mds N                    the number of metadata servers on this machine
  --rgw N                    the number of S3 gateways on this machine
  --memory SIZE              the memory that this machine's daemons use together, such as 600M; it is saved, and 'none' removes it
                             (default: 80% of a container's memory limit)
  --option NAME=VALUE        set a configuration option; can be repeated
  --detach                   run the daemons in the background and exit
  --restart                  restart daemons that crash; cannot be used with --detach

Network:
  --host ADDRESS             the listen address of the daemons (default: the address from which this machine reaches the monitors)
  --machine NAME             the machine's host name in the CRUSH map (default: its hostname, with a number added if that name is taken)
  --port-base P              the first port of the daemons (default: 6789)
  --s3-port P                the port of the first S3 gateway (default: 9000)
  --s3-host ADDRESS          the listen address of the S3 gateways (default: the value of --host)
  --tls-cert F --tls-key F   this machine's certificate and key, if the cluster uses your own certificates (default: the monitors sign one)

If a default port is in use, a free port is chosen. 'sepiola machine ls' shows what would stop if each machine failed.`

export const leaveHelp = `usage: sepiola leave [--dir D]

Removes this machine from its cluster permanently. The command waits until the other machines hold all data, stops the local daemons, removes
the machine from the monitors' records, and deletes Sepiola's files from the data directory D.
Other files in D are kept. If a daemon's directory contains other files, move them away first.
To remove a machine that has failed, run 'sepiola machine rm NAME' on another machine.`

const flags = { ...machineFlags, token: { type: 'string' }, 'token-file': { type: 'string' } } as const

/** Returns a read error instead of throwing it, because a machine that has already joined needs no token. */
async function tokenOf(
  values: { token?: string; 'token-file'?: string },
  globals: Globals,
  io: CliIo,
): Promise<string | Error | undefined> {
  const { token, 'token-file': path } = values
  if ([token, path, globals.keyring].filter((one) => one !== undefined).length > 1)
    throw new UsageError('specify only one of --token, --token-file and --keyring')
  if (path === undefined) return token ?? (globals.keyring === undefined ? process.env['SEPIOLA_TOKEN'] || undefined : undefined)
  return io.readFile(path).then(textOf, (cause: Error) => new SepiolaError('ENOENT', `cannot read the token: ${cause.message}`, { cause }))
}

function invitationBy(token: string | Error | undefined, { mon, keyring, name, tlsCa }: Globals): Invitation {
  if (token instanceof Error) throw token
  const monHosts = mon?.split(',')
  if (token !== undefined) return { token, monHosts }
  if (!monHosts || keyring === undefined)
    throw new UsageError("join requires --token TOKEN, or --mon HOST:PORT with --keyring FILE; run 'sepiola help join' for details")
  return { keyring, name, monHosts, caFile: tlsCa }
}

export async function runJoin(argv: readonly string[], flagged: Globals, io: CliIo): Promise<number> {
  const { conf, name } = flagged
  const globals = { ...flagged, keyring: flagged.keyring ?? (conf === undefined ? undefined : await keyringNamedIn(conf, name)) }
  const { values } = parseFlags(argv, flags, { min: 0, max: 0, usage: `${joinUsage}; 'sepiola help join' lists the options` })
  const given = machineOptions(values, 0)
  const { 'tls-cert': cert, 'tls-key': key } = values
  if ((cert === undefined) !== (key === undefined)) throw new UsageError('--tls-cert and --tls-key must be used together')
  // The monitors provide the cluster's CA.
  const tls = cert !== undefined && key !== undefined ? { cert, key, ca: cert } : toggleFlag(values, 'tls')
  const dir = resolve(globals.dir)
  const token = await tokenOf(values, globals, io)
  const isNew = !hasCluster(dir)
  await checkUsage(given)
  await asUsage(() => parseMonHosts(globals.mon?.split(',') ?? []))
  if (isNew && typeof token === 'string') await asUsage(() => readToken(token))
  const counts = [given.mons, given.osds, given.disks?.length, given.mds, given.rgw]
  const osds = isNew && counts.every((count) => count === undefined) ? 3 : given.osds
  if (isNew && !osds && !counts.some(Boolean))
    throw new UsageError('a machine must join with at least one daemon; pass --disk, or set --osds, --mons, --mds or --rgw to 1 or more')
  const invitation = (saved?: Invitation): Invitation =>
    saved && typeof token !== 'string' && globals.keyring === undefined ? saved : invitationBy(token, globals)
  const own = { osds, tls, invitation, token: typeof token === 'string' ? token : undefined }
  return serve((more) => joinCluster({ ...given, ...own, ...more }), values, globals, io)
}

export async function runLeave(argv: readonly string[], globals: Globals, io: CliIo): Promise<number> {
  parseFlags(argv, {}, { min: 0, max: 0, usage: 'sepiola leave [--dir D]' })
  const progress = progressLine(io)
  const name = await leave(resolve(globals.dir), { signal: io.signal, onProgress: progress.show }).finally(progress.clear)
  io.err(`${name} has left the cluster`)
  return 0
}
