// Pools in memory that refuse every write which the client would refuse to send to Ceph, so that the short run finds such writes too.
import { cephStepsOf } from '../../../src/librados/ceph/steps.ts'
import { type CallOptions, NO_SNAPS, type WriteOp, type WriteResult } from '../../../src/librados/mod.ts'
import { WriteSteps } from '../../../src/librados/objecter/ops.ts'
import { MemoryIoCtx, MemoryRados } from '../../support/memory-ioctx.ts'
import type { MemoryPool } from '../../support/memory-state.ts'

type Step = [name: string, args: unknown[]]
export function stepsOf(build: (op: WriteOp) => unknown): Step[] {
  const steps: Step[] = []
  const record =
    (name: string) =>
    (...args: unknown[]): WriteOp => {
      steps.push([name, args.map((arg) => (arg instanceof Iterator ? [...arg] : arg))])
      return recorder
    }
  const recorder = new Proxy({} as WriteOp, { get: (_target, name) => record(String(name)) })
  build(recorder)
  return steps
}
export function replay(steps: readonly Step[], op: WriteOp): void {
  for (const [name, args] of steps) Reflect.apply(op[name as keyof WriteOp], op, args)
}

export class CheckedRados extends MemoryRados {
  override pipelinesLinks = true

  override another(): MemoryRados {
    return Object.assign(new CheckedRados(this.shared), { pipelinesLinks: this.pipelinesLinks })
  }
  override async openPool(name: string, { namespace = '' }: { namespace?: string } = {}): Promise<MemoryIoCtx> {
    const pool = this.pools.get(name)
    return pool ? new CheckedIoCtx(this, pool, namespace) : super.openPool(name)
  }
}

class CheckedIoCtx extends MemoryIoCtx {
  readonly #pool: MemoryPool

  constructor(rados: MemoryRados, pool: MemoryPool, namespace: string) {
    super(rados, pool, namespace)
    this.#pool = pool
  }
  override withNamespace(namespace: string): MemoryIoCtx {
    return new CheckedIoCtx(this.client as MemoryRados, this.#pool, namespace)
  }
  override operate(oid: string, build: (op: WriteOp) => unknown, options?: CallOptions): Promise<WriteResult> {
    const checked = (op: WriteOp): void => {
      const [steps, wire] = [stepsOf(build), new WriteSteps()]
      replay(steps, wire)
      const target = { pool: this.poolId, name: oid, namespace: this.namespace, snap: 0 }
      cephStepsOf({ ops: wire.ops, data: wire.data, target, snapContext: NO_SNAPS, flags: 0 }, true, undefined as never)
      replay(steps, op)
    }
    return super.operate(oid, checked, options)
  }
}
