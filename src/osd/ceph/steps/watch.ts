// Ceph steps for watch and notify.
import { OpCode, WatchOp } from '../../../../proto/mod.ts'
import { EMPTY_BYTES } from '../../../base/mod.ts'
import { AddrKind, cookie, encode, Reader } from '../../../ceph/encoding/mod.ts'
import { type OsdStep, StepCode, WatchStep, watcherList } from '../../../ceph/mod.ts'
import { cephInstanceOf } from '../../ops/classes/encodings.ts'
import type { OpContext } from '../../ops/op-context.ts'
import type { StepResult } from '../../ops/result.ts'
import { byCookie } from '../../ops/watch.ts'
import { type Op, output, type StepKinds, type StepRun } from './types.ts'

const WATCH_OPS: Readonly<Record<number, number>> = {
  [WatchStep.unwatch]: WatchOp.unwatch,
  [WatchStep.watch]: WatchOp.watch,
  [WatchStep.reconnect]: WatchOp.reconnect,
  [WatchStep.ping]: WatchOp.ping,
}
/** The longest delay that a timer supports. */
const TIMEOUT_MS_MAX = 2 ** 31 - 1

const timeoutOf = (r: Reader): number => Math.min(r.u32() * 1000, TIMEOUT_MS_MAX)

function watch(args: Reader): Op {
  const handle = cookie.read(args)
  args.skip(8)
  const watchOp = WATCH_OPS[args.u8()] ?? 0
  args.skip(4)
  return { code: OpCode.watch, cookie: handle, watchOp, timeoutMs: timeoutOf(args) }
}
function notify(args: Reader, { input }: OsdStep): Op {
  const r = new Reader(input)
  r.skip(4)
  return { code: OpCode.notify, cookie: cookie.read(args), timeoutMs: timeoutOf(r), value: r.bytes() }
}
function notifyAck(_args: Reader, { input }: OsdStep): Op {
  const r = new Reader(input)
  return { code: OpCode.notifyAck, notifyId: r.u64(), cookie: cookie.read(r), value: r.left > 0 ? r.bytes() : EMPTY_BYTES }
}

const run: StepRun = (running, op, _input, _pool, index) => {
  running.mustExist()
  return running.watching.step(op, op.value ?? EMPTY_BYTES, index)
}

function listWatchers({ watched }: OpContext): StepResult {
  const watchers = watched.watchers.map((record) => ({
    ...cephInstanceOf(record.client, record.addr, AddrKind.any),
    cookie: record.cookie,
    timeoutSeconds: Math.ceil(record.timeoutMs / 1000),
  }))
  return output(encode(watcherList, { watchers: watchers.sort(byCookie) }))
}

export const watchKinds: StepKinds = {
  [StepCode.watch]: { parse: watch, run },
  [StepCode.notify]: { parse: notify, run },
  [StepCode.notifyAck]: { parse: notifyAck, run },
  [StepCode.listWatchers]: { parse: () => ({ code: OpCode.listWatchers }), run: listWatchers },
}
