// Steps on an object's attributes.
import { OpCode } from '../../../proto/mod.ts'
import { compareUtf8, EMPTY_BYTES } from '../../base/mod.ts'
import { MAX_ATTR_VALUE_BYTES } from '../../store/mod.ts'
import { OBJECT_INFO_ATTR } from '../core/mod.ts'
import { checkXattr } from './names.ts'
import { type OpContext, type StepTable, valueResult } from './op-context.ts'
import { fail, type StepResult } from './result.ts'

export async function attrOf(run: OpContext, name: string): Promise<Uint8Array | undefined> {
  if (run.attrs.has(name)) return run.attrs.get(name)
  return run.fresh ? undefined : run.store.getAttr(run.cid, run.oid, checkXattr(name))
}
async function getXattr(run: OpContext, name: string): Promise<StepResult> {
  run.mustExist()
  const value = await attrOf(run, name)
  return value === undefined ? fail('ENODATA') : valueResult({ value })
}
async function getXattrs(run: OpContext): Promise<StepResult> {
  run.mustExist()
  const merged = new Map<string, Uint8Array>()
  if (!run.fresh) {
    for (const [name, value] of await run.store.getAttrs(run.cid, run.oid)) if (name !== OBJECT_INFO_ATTR) merged.set(name, value)
  }
  for (const [name, value] of run.attrs) {
    if (value === undefined) merged.delete(name)
    else merged.set(name, value)
  }
  return valueResult({ pairs: [...merged].sort(([a], [b]) => compareUtf8(a, b)).map(([key, value]) => ({ key, value })) })
}
function setXattr(run: OpContext, name: string, value: Uint8Array): StepResult {
  checkXattr(name)
  if (value.length > MAX_ATTR_VALUE_BYTES) fail('E2BIG')
  run.create()
  run.attrs.set(name, value)
  run.changes.push({ op: 'setAttrs', attrs: new Map([[name, value]]) })
  return undefined
}

export const attrSteps: StepTable = {
  [OpCode.getXattr]: (run, op) => getXattr(run, op.name ?? ''),
  [OpCode.getXattrs]: getXattrs,
  [OpCode.setXattr]: (run, op) => setXattr(run, op.name ?? '', op.value ?? EMPTY_BYTES),
  [OpCode.rmXattr]: (run, op) => {
    run.mustExist()
    run.attrs.set(checkXattr(op.name ?? ''), undefined)
    run.changes.push({ op: 'rmAttrs', names: [op.name ?? ''] })
    return undefined
  },
}
