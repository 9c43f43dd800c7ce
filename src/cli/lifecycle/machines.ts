// Tells, once a machine's daemons run, how another one joins, and which machines the cluster cannot do without.

import { readFileSync, statSync } from 'node:fs'
import { type Cluster, hasAdminKey, isAmongOthers, replaceFile } from '../../../cluster/mod.ts'
import { fromUtf8, SepiolaError } from '../../base/mod.ts'
import { replaceablePath } from '../../env/node/mod.ts'
import { RadosError } from '../../librados/mod.ts'
import type { MachineRow } from '../../mon/types.ts'

export interface JoinToken {
  readonly token: string
  readonly expires: string
}
export interface MachinesReport {
  readonly invitation?: JoinToken | undefined
  readonly notes: readonly string[]
}

const TOKEN_BYTES_MAX = 64 << 10

function adviceOn(rows: readonly MachineRow[]): string[] {
  if (rows.length < 2 || rows.some(({ down }) => down.length > 0)) return []
  const names = (is: (without: MachineRow['without_it']) => boolean): string =>
    new Intl.ListFormat('en').format(rows.filter(({ without_it }) => is(without_it)).map(({ name }) => name))
  const forQuorum = names(({ quorum }) => !quorum)
  const hosts = rows.filter(({ daemons }) => daemons.some((name) => name.startsWith('osd.'))).length
  const forData = hosts < 3 ? names(({ pgs_stopped }) => pgs_stopped > 0) : ''
  return [
    ...(forQuorum ? [`the monitors need ${forQuorum} for their quorum; with one monitor on each of three machines any one may fail`] : []),
    ...(forData
      ? [`data is served only while ${forData} ${forData.includes(' ') ? 'run' : 'runs'}; with OSDs on three machines any one may fail`]
      : []),
  ]
}

/** A token replaces only an earlier token, or an empty file. @throws SepiolaError EEXIST. */
export function assertMayHoldToken(file: string): void {
  const size = statSync(replaceablePath(file), { throwIfNoEntry: false })?.size ?? 0
  if (size === 0 || (size < TOKEN_BYTES_MAX && /^(sepiola\d+-\S+)?$/.test(readFileSync(file, 'utf8').trim()))) return
  throw new SepiolaError(
    'EEXIST',
    `--token-file: ${file} exists and holds no token, so it is not overwritten. Name another file, or delete it first.`,
  )
}

/** What cannot be had is a note: the daemons run all the same. @param tokenFile takes the token, which is then not shown. */
export async function inspectMachines(cluster: Cluster, wantsToken: boolean, tokenFile: string | undefined): Promise<MachinesReport> {
  const { dir, layout } = cluster
  const isAmong = isAmongOthers(dir, layout)
  const invites = (wantsToken || tokenFile !== undefined) && hasAdminKey(dir, layout)
  if (cluster.startedHealth === 'NO_QUORUM')
    return { notes: invites ? ["a token needs the quorum: 'sepiola machine token create' makes one then"] : [] }
  if (!invites && !isAmong) return { notes: [] }
  try {
    await using rados = await cluster.connect()
    const ask = async <T>(prefix: string): Promise<T> => {
      const { rc, outs, out } = await rados.monCommand({ prefix, format: 'json' })
      if (rc < 0) throw RadosError.of(rc, outs)
      return JSON.parse(fromUtf8(out)) as T
    }
    const notes = isAmong ? adviceOn(await ask<MachineRow[]>('machine ls')) : []
    if (!invites) return { notes }
    const { token, expires } = await ask<JoinToken>('machine token create')
    if (tokenFile === undefined) return { invitation: { token, expires }, notes }
    replaceFile(replaceablePath(tokenFile), `${token}\n`)
    return { notes: [...notes, `a token for 'sepiola join' is in ${tokenFile}, good until ${expires}`] }
  } catch (error) {
    return { notes: [`${invites ? 'no token could be made' : 'the machines could not be listed'}: ${(error as Error).message}`] }
  }
}
