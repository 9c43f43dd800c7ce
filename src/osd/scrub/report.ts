// Scrub reports: lines for the cluster log, and Ceph's JSON for `rados list-inconsistent-obj` and `list-inconsistent-snapset`.
import { eversionString, isoStamp, type PgId, pgIdString } from '../../base/mod.ts'
import {
  compareStored,
  digestText,
  infoOf,
  type ObjectKey,
  type ObjectVerdict,
  osdOf,
  type ShardError,
  type SnapsetVerdict,
  shardName,
  shardOf,
  soid,
} from '../core/mod.ts'
import type { LargeOmap } from './chunk.ts'

export interface ScrubReport {
  readonly epoch: number
  /** Whether the PG is erasure-coded. */
  readonly coded: boolean
  readonly objects: readonly ObjectVerdict[]
  readonly snapsets: readonly SnapsetVerdict[]
}

/** Ceph's wording, which the health message tells the operator to search for. */
export const largeOmapLine = (pg: PgId, { oid, keys, bytes }: LargeOmap): string =>
  `Large omap object found. Object: ${soid(pg, oid)} PG: ${pgIdString(pg)} Key count: ${keys} Size (bytes): ${bytes}`

const words: Readonly<Partial<Record<ShardError, string>>> = {
  missing: 'missing',
  stat_error: 'candidate had a stat error',
  read_error: 'candidate had a read error',
  info_missing: 'candidate had a missing info key',
  info_corrupted: 'candidate had a corrupt info',
  obj_size_info_mismatch: 'candidate size does not match its info',
  data_digest_mismatch_info: 'candidate data digest does not match its info',
  ec_hash_mismatch: 'candidate had an ec hash mismatch',
  removed_in_log: 'object still exists, but the log shows that it was deleted',
  older_than_log: 'object is older than the version in the log',
}

/** Returns the cluster log lines for one object. */
export function verdictLines(
  cid: string,
  pg: PgId,
  { oid, shards, authoritative, contested, errors, removed, lost, doubtful }: ObjectVerdict,
): string[] {
  const name = soid(pg, oid)
  const right = shards.find(({ member }) => member === authoritative)?.copy
  const chosen = authoritative === undefined ? '' : shardName(pg, authoritative)
  const lines = shards.flatMap(({ member, copy, errors: wrong }) =>
    wrong.map((error) => {
      const about =
        error === 'data_digest_mismatch' && copy?.dataDigest !== undefined && right?.dataDigest !== undefined
          ? `data_digest ${digestText(copy.dataDigest)} != data_digest ${digestText(right.dataDigest)} from shard ${chosen}`
          : error === 'omap_digest_mismatch' && copy?.omapDigest !== undefined && right?.omapDigest !== undefined
            ? `omap_digest ${digestText(copy.omapDigest)} != omap_digest ${digestText(right.omapDigest)} from shard ${chosen}`
            : error === 'size_mismatch'
              ? `size ${copy?.size} != size ${right?.size} from shard ${chosen}`
              : (words[error] ?? error)
      return `${cid} shard ${shardName(pg, member)} soid ${name} : ${about}`
    }),
  )
  if (removed) return lines
  if (lost) lines.push(`${cid} soid ${name} : version ${eversionString(lost)} was written, but no OSD in the acting set has it`)
  else if (doubtful) lines.push(`${cid} soid ${name} : missing on some OSDs, and the logs do not show whether it was deleted or lost`)
  else if (authoritative === undefined) lines.push(`${cid} soid ${name} : failed to pick suitable auth object`)
  else if (contested) lines.push(`${cid} soid ${name} : replicas differ (${errors.join(', ')}) and there is no majority`)
  return lines
}
export function snapsetLines(cid: string, pg: PgId, { oid, errors, missing, extra }: SnapsetVerdict): string[] {
  const name = soid(pg, oid)
  return errors.map((error) => {
    if (error === 'headless') return `${cid} soid ${name} : is a clone without a head`
    if (error === 'clone_missing') return `${cid} soid ${name} : ${missing.length} missing clone(s): ${missing.join(', ')}`
    if (error === 'extra_clones') return `${cid} soid ${name} : clones not listed in the head's snapset: ${extra.join(', ')}`
    return `${cid} soid ${name} : a clone's size does not match the head's snapset`
  })
}

const named = ({ name, namespace, snap }: ObjectKey): object => ({ name, nspace: namespace, locator: '', snap: snap === 0 ? 'head' : snap })

function objectJson({ oid, errors, shards, info, authoritative }: ObjectVerdict, primary: number, coded: boolean): object {
  const union = new Set(shards.flatMap((shard) => shard.errors))
  return {
    object: { ...named(oid), version: info?.userVersion ?? 0 },
    errors,
    union_shard_errors: [...union].sort(),
    ...(info
      ? {
          selected_object_info: {
            oid: { oid: oid.name, key: '', snapid: oid.snap === 0 ? -2 : oid.snap, hash: oid.hash, namespace: oid.namespace },
            version: eversionString(info.version),
            prior_version: eversionString(info.priorVersion),
            last_reqid: info.lastReqid ? `${info.lastReqid.client}.${info.lastReqid.incarnation}:${info.lastReqid.tid}` : '',
            user_version: info.userVersion,
            size: info.size,
            mtime: isoStamp(info.mtimeMs),
            ...(info.dataDigest === undefined ? {} : { data_digest: digestText(info.dataDigest) }),
          },
        }
      : {}),
    shards: shards.map(({ member, copy, errors: wrong }) => ({
      osd: osdOf(member),
      ...(coded ? { shard: shardOf(member) } : {}),
      primary: member === primary,
      errors: wrong,
      ...(authoritative === member ? { selected: true } : {}),
      ...(copy && !copy.statError ? { size: copy.size } : {}),
      ...(copy?.omapDigest === undefined ? {} : { omap_digest: digestText(copy.omapDigest) }),
      ...(copy?.dataDigest === undefined ? {} : { data_digest: digestText(copy.dataDigest) }),
      ...(copy && infoOf(copy) ? { object_version: eversionString(infoOf(copy)?.version ?? { epoch: 0, version: 0 }) } : {}),
    })),
  }
}

export const objectsJson = ({ epoch, objects, coded }: ScrubReport, primary: number): object => ({
  epoch,
  inconsistents: [...objects].sort((a, b) => compareStored(a.oid, b.oid)).map((verdict) => objectJson(verdict, primary, coded)),
})
export const snapsetsJson = ({ epoch, snapsets }: ScrubReport): object => ({
  epoch,
  inconsistents: snapsets.map(({ oid, errors, missing, extra }) => ({
    ...named(oid),
    errors,
    ...(missing.length > 0 ? { missing } : {}),
    ...(extra.length > 0 ? { 'extra clones': extra } : {}),
  })),
})
