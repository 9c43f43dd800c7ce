// The report about machines that `up` and `join` print: a join token, and the machines whose failure would stop the cluster.

import { readFileSync, statSync } from 'node:fs'
import { unfinishedJoinNotes } from '../../../cluster/machines/unfinished-join.ts'
import { type Cluster, hasAdminKey, isAmongOthers, replaceFile } from '../../../cluster/mod.ts'
import { ask } from '../../base/commands/ask.ts'
import type { JoinToken } from '../../base/commands/replies.ts'
import { SepiolaError } from '../../base/mod.ts'
import { replaceablePath } from '../../env/node/mod.ts'
import type { MachineRow } from '../../mon/types.ts'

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
    ...(forQuorum
      ? [`the monitors lose quorum without ${forQuorum}; to survive the failure of any machine, run one monitor on each of three machines`]
      : []),
    ...(forData
      ? [
          `data is available only while ${forData} ${forData.includes(' ') ? 'are' : 'is'} running; to survive the failure of any machine, run OSDs on three machines`,
        ]
      : []),
  ]
}

/** Checks that the file is absent, is empty or contains an earlier token. @throws SepiolaError EEXIST. */
export function assertMayHoldToken(file: string): void {
  const size = statSync(replaceablePath(file), { throwIfNoEntry: false })?.size ?? 0
  if (size === 0 || (size < TOKEN_BYTES_MAX && /^(sepiola\d+-\S+)?$/.test(readFileSync(file, 'utf8').trim()))) return
  throw new SepiolaError(
    'EEXIST',
    `--token-file: ${file} already exists and does not contain a token; choose another file, or delete this one first`,
  )
}

/**
 * Returns a join token and advice on the cluster's machines. A failure becomes a note, because the daemons are running regardless.
 * @param tokenFile the file to write the token to, instead of returning it.
 */
export async function inspectMachines(cluster: Cluster, wantsToken: boolean, tokenFile: string | undefined): Promise<MachinesReport> {
  const { dir, layout } = cluster
  const isAmong = isAmongOthers(dir, layout)
  const invites = (wantsToken || tokenFile !== undefined) && hasAdminKey(dir, layout)
  if (cluster.startedHealth === 'NO_QUORUM')
    return {
      notes: invites
        ? ["cannot create a join token without a quorum; run 'sepiola machine token create' when the monitors have a quorum"]
        : [],
    }
  if (!invites && !isAmong) return { notes: [] }
  try {
    await using rados = await cluster.connect()
    const notes = isAmong ? [...unfinishedJoinNotes(dir), ...adviceOn(await ask(rados, { prefix: 'machine ls' }))] : []
    if (!invites) return { notes }
    const { token, expires } = await ask(rados, { prefix: 'machine token create' })
    if (tokenFile === undefined) return { invitation: { token, expires }, notes }
    replaceFile(replaceablePath(tokenFile), `${token}\n`)
    return { notes: [...notes, `wrote a token for 'sepiola join' to ${tokenFile}; it expires at ${expires}`] }
  } catch (error) {
    return { notes: [`${invites ? 'cannot create a join token' : 'cannot list the machines'}: ${(error as Error).message}`] }
  }
}
