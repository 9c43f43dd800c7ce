// `sepiola join` and `sepiola leave`: this machine becomes part of a cluster that runs elsewhere, and ends being so.
import { resolve } from 'node:path'
import { hasCluster, type Invitation, joinCluster, leave, readToken } from '../../../cluster/mod.ts'
import { parseMonHosts, SepiolaError, textOf } from '../../base/mod.ts'
import { type Globals, parseFlags } from '../common/globals.ts'
import { type CliIo, UsageError } from '../common/io.ts'
import { asUsage, checkUsage, machineFlags, machineOptions, progressLine, serve, toggleFlag } from './up.ts'

const joinUsage =
  'sepiola join (--token TOKEN | --token-file FILE | --mon HOST:PORT,... --keyring FILE) [--dir D] [--osds 3] [--mons 0] [--mds 0] [--rgw 0] [--host ADDRESS] [--machine NAME] [--port-base 6789] [--s3-port 9000] [--s3-host ADDRESS] [--tls-cert F --tls-key F] [--option NAME=VALUE]... [--restart] [--detach]'

export const joinHelp = `${joinUsage}
Starts daemons on this machine for a cluster that 'sepiola up --host ADDRESS' has started on another. Without any of --osds, --mons, --mds and --rgw it
brings three OSDs; with any, what they name. Run again with the same D, as 'up' is, it starts what is there, and needs no token for that.
  --token TOKEN              as 'up --host' prints it and 'machine token create' makes it; also --token-file FILE (- is stdin) or $SEPIOLA_TOKEN
  --mon, --keyring           in place of a token: a copy of the first machine's keyring, which D then keeps. --mon also stands in for a token's addresses
  --host ADDRESS             where the daemons listen; by default the address from which this machine reaches the monitors
  --machine NAME             its host in the CRUSH map; by default its hostname, with a number if another machine has that
  --tls-cert F --tls-key F   for a cluster with certificates of yours; otherwise the monitors sign one
Ports that are taken give way to free ones, unless a flag names them. 'sepiola machine ls' tells what would stop without each machine.`

export const leaveHelp = `sepiola leave [--dir D]
Takes this machine out of its cluster for good: waits until the other machines have all data, stops its daemons, has the monitors forget it, and removes
Sepiola's files from D. Other files stay; in a daemon's folder they must be moved away first.
For a machine that is dead, on another one: sepiola machine rm NAME.`

const flags = { ...machineFlags, token: { type: 'string' }, 'token-file': { type: 'string' } } as const

/** An error where a file cannot be read: a machine that has joined does without. */
async function tokenOf(
  values: { token?: string; 'token-file'?: string },
  globals: Globals,
  io: CliIo,
): Promise<string | Error | undefined> {
  const { token, 'token-file': path } = values
  if ([token, path, globals.keyring].filter((one) => one !== undefined).length > 1)
    throw new UsageError('one of --token, --token-file and --keyring, not several')
  if (path === undefined) return token ?? (globals.keyring === undefined ? process.env['SEPIOLA_TOKEN'] || undefined : undefined)
  return io.readFile(path).then(textOf, (cause: Error) => new SepiolaError('ENOENT', `cannot read the token: ${cause.message}`, { cause }))
}

function invitationBy(token: string | Error | undefined, { mon, keyring, name, tlsCa }: Globals): Invitation {
  if (token instanceof Error) throw token
  const monHosts = mon?.split(',')
  if (token !== undefined) return { token, monHosts }
  if (!monHosts || keyring === undefined)
    throw new UsageError(
      "the monitors let a machine in by --token TOKEN, or by --mon HOST:PORT and --keyring FILE: 'sepiola help join' tells more",
    )
  return { keyring, name, monHosts, caFile: tlsCa }
}

export async function runJoin(argv: readonly string[], globals: Globals, io: CliIo): Promise<number> {
  const { values } = parseFlags(argv, flags, { min: 0, max: 0, usage: joinUsage })
  const given = machineOptions(values, 0)
  const { 'tls-cert': cert, 'tls-key': key } = values
  if ((cert === undefined) !== (key === undefined)) throw new UsageError('--tls-cert and --tls-key are given together')
  // The cluster's CA comes from the monitors.
  const tls = cert !== undefined && key !== undefined ? { cert, key, ca: cert } : toggleFlag(values, 'tls')
  const dir = resolve(globals.dir)
  const token = await tokenOf(values, globals, io)
  const isNew = !hasCluster(dir)
  await checkUsage(given)
  await asUsage(() => parseMonHosts(globals.mon?.split(',') ?? []))
  if (isNew && typeof token === 'string') await asUsage(() => readToken(token))
  const counts = [given.mons, given.osds, given.mds, given.rgw]
  const osds = isNew && counts.every((count) => count === undefined) ? 3 : given.osds
  if (isNew && !osds && !counts.some(Boolean)) throw new UsageError('a machine joins with one daemon at least')
  const invitation = (): Invitation => invitationBy(token, globals)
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
