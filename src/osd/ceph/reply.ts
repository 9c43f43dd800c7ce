// Sends the reply to an operation.
import { type Eversion, ZERO_VERSION } from '../../base/mod.ts'
import { OSD_OP_REPLY, type OsdOp, type StepReply, writeOsdOpReply } from '../../ceph/mod.ts'
import type { CephClient } from './session.ts'

export function reply(
  { host, wire }: CephClient,
  op: OsdOp,
  result: number,
  answers: readonly StepReply[] = [],
  userVersion = 0,
  version: Eversion = ZERO_VERSION,
  sent?: () => void,
): void {
  const data: Uint8Array[] = []
  for (const answer of answers) for (const chunk of answer.data) data.push(chunk)
  wire.send(OSD_OP_REPLY, op.tid, writeOsdOpReply(op, { result, epoch: host.map.epoch, version, userVersion, answers }), data, sent)
}
