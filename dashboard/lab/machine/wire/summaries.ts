// One-line summaries of Sepiola's protocol messages, with their main fields in the protocol's notation.
import {
  BackfillReserveKind,
  CapOp,
  MdsOp,
  type MessageBody,
  type MessageName,
  OpCode,
  PgQueryType,
  type pb,
  SessionOp,
} from '../../../../proto/mod.ts'
import { decodePaxos } from '../../../../src/paxos/mod.ts'
import { cutShort, nameIn, pgText, resultText, versionText } from './values.ts'

type Parts = readonly (string | false | null | undefined)[]

export const stepsOf = ({ ops }: pb.OsdOp): string => ops.map(({ code }) => nameIn(OpCode, code)).join('+')

function paxosParts(body: pb.MonPaxos): Parts {
  const message = decodePaxos(body)
  return [message?.op, message && 'version' in message ? `v${body.version}` : `epoch ${body.epoch}`]
}
function epochParts({ full, incremental }: pb.OsdMaps): Parts {
  const epochs = [...full, ...incremental].map(({ epoch }) => epoch ?? 0).sort((a, b) => a - b)
  return [epochs.length > 0 && `epoch ${epochs[0]}`, epochs.length > 1 && `… ${epochs.at(-1)}`]
}
const leaseParts = ({ items }: pb.PgLeaseAck | pb.PgLease): Parts => items.map(({ pg }) => pgText(pg))

/** The type-specific parts of a summary. They follow the PG and the object name, if the message has those. */
const partsOf: { readonly [N in MessageName]?: (body: MessageBody<N>) => Parts } = {
  OsdOp: (op) => [stepsOf(op)],
  OsdOpReply: ({ retarget, result, version }) => [retarget ? 'retarget' : resultText(result), !!version?.version && versionText(version)],
  OsdCommand: ({ cmd }) => [cmd],
  MonCommand: ({ cmd }) => [cmd],
  MonCommandReply: ({ rc, outs }) => [resultText(rc), outs],
  MonSubscribe: ({ what }) => what.map((one) => one.what),
  MonPaxos: paxosParts,
  OsdMaps: epochParts,
  OsdBoot: ({ osd }) => [`osd.${osd}`],
  OsdFailure: ({ target, failed, immediate, failedForMs }) => [
    `osd.${target}`,
    !failed ? 'alive' : immediate ? 'ECONNREFUSED' : `${failedForMs} ms`,
  ],
  OsdAlive: ({ wantUpThru }) => [`up_thru ${wantUpThru}`],
  OsdPgTemp: ({ pgTemp }) => pgTemp.map(({ pg, osds }) => `${pgText(pg)} [${osds ?? ''}]`),
  OsdPing: ({ reply }) => [reply ? 'reply' : 'ping'],
  PgQuery: ({ type }) => [nameIn(PgQueryType, type)],
  PgNotify: ({ info }) => [versionText(info?.lastUpdate)],
  PgLogMsg: ({ activate, tail, head }) => [activate && 'activate', `(${versionText(tail)}, ${versionText(head)}]`],
  PgInfoMsg: ({ activated, info }) => [activated && 'activated', versionText(info?.lastUpdate)],
  PgLease: leaseParts,
  PgLeaseAck: leaseParts,
  RepOp: ({ entry }) => [entry?.oid?.name, versionText(entry?.version)],
  RepOpReply: ({ version }) => [versionText(version)],
  PgPull: ({ need }) => [versionText(need)],
  PgPush: ({ version, backfill }) => [versionText(version), backfill && 'backfill'],
  PgBackfillProgress: ({ complete, lastBackfill, reply }) => [complete ? 'complete' : lastBackfill?.name, reply && 'reply'],
  BackfillReserve: ({ kind }) => [nameIn(BackfillReserveKind, kind)],
  ClientSession: ({ op }) => [nameIn(SessionOp, op)],
  ClientRequest: ({ op, path, path2 }) => [nameIn(MdsOp, op), path, path2],
  ClientCaps: ({ op }) => [nameIn(CapOp, op)],
}

export function summaryOf<N extends MessageName>(type: N, body: MessageBody<N>): string {
  const { pg, oid } = body as Partial<Pick<pb.OsdOp, 'pg' | 'oid'>>
  return cutShort([pg && pgText(pg), oid?.name, ...(partsOf[type]?.(body) ?? [])].filter(Boolean).join(' '))
}
