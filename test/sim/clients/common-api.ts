// The interface that Sepiola's own librados and the client of Ceph's protocol have in common. A workload that uses only this interface runs
// on both.
import { pb } from '../../../proto/mod.ts'
import { globalIdOf } from '../../../src/base/mod.ts'
import type { Rados, SnapContext } from '../../../src/librados/mod.ts'
import { CephIoCtx, type Holder, type TimeoutOptions } from '../ceph-client/ioctx.ts'
import type { CephWatch, Watcher, WatchHandlers } from '../ceph-client/objecter/lingers.ts'
import type { CephWriteOp, Reads } from '../ceph-client/operations.ts'
import { out } from '../ceph-client/wire/encoding.ts'

export type { Holder, TimeoutOptions }
export type Writes = { [Name in Exclude<keyof CephWriteOp, 'steps'>]: (...args: Parameters<CephWriteOp[Name]>) => Writes }
export type AnyWatch = Pick<CephWatch, 'cookie' | 'check' | 'close'>

export interface AnyIo {
  readonly namespace: string
  withNamespace(namespace: string): AnyIo
  withLocatorKey(key: string): AnyIo
  withSnap(snap: number): AnyIo
  withSnapContext(context: SnapContext): AnyIo

  operate(oid: string, build: (op: Writes) => unknown, patience?: TimeoutOptions): Promise<{ version: number }>
  operateRead<Results extends unknown[]>(oid: string, build: (op: Reads<[]>) => Reads<Results>): Promise<Results>
  read(oid: string, patience?: TimeoutOptions): Promise<Uint8Array>
  writeFull(oid: string, data: Uint8Array, patience?: TimeoutOptions): Promise<unknown>
  append(oid: string, data: Uint8Array): Promise<unknown>
  rollback(oid: string, snap: number, patience?: TimeoutOptions): Promise<unknown>
  remove(oid: string, patience?: TimeoutOptions): Promise<unknown>
  exec(oid: string, cls: string, method: string, input: Uint8Array): Promise<unknown>
  copyFrom(oid: string, source: Pick<AnyIo, 'namespace'>, sourceOid: string, patience?: TimeoutOptions): Promise<unknown>
  list(options: { allNamespaces?: boolean; pageSize: number }): AsyncIterable<{ namespace: string; oid: string }>

  createSelfManagedSnap(patience?: TimeoutOptions): Promise<number>
  removeSelfManagedSnap(snap: number, patience?: TimeoutOptions): Promise<unknown>
  snapCreate(name: string, patience?: TimeoutOptions): Promise<number>
  snapRemove(name: string, patience?: TimeoutOptions): Promise<unknown>
  snapList(): readonly { id: number }[]

  lockExclusive(oid: string, name: string, options: { cookie: string }): Promise<unknown>
  unlock(oid: string, name: string, cookie: string): Promise<unknown>
  breakLock(oid: string, name: string, holder: Holder): Promise<unknown>
  lockInfo(oid: string, name: string): Promise<{ lockers: readonly Holder[] }>
  watch(oid: string, handlers: WatchHandlers, options: { timeoutMs: number }): Promise<AnyWatch>
  notify(
    oid: string,
    payload: Uint8Array,
    options: { timeoutMs: number },
  ): Promise<{ timeouts: readonly (ClientIdentity & Pick<Watcher, 'cookie'>)[] }>
}
export interface AnyRados {
  readonly addr: string
  monCommand(args: Record<string, unknown>, input?: undefined, patience?: TimeoutOptions): Promise<{ rc: number; out: Uint8Array }>
  blocklistAdd(addr: string, seconds: number): Promise<unknown>
  listPools(): readonly { name: string }[]
  openPool(name: string): Promise<AnyIo>
  createPool(name: string, shape: { pgNum: number; size: number }): Promise<unknown>
  deletePool(name: string): Promise<unknown>
  close(): Promise<void>
}

/** The identity of a client in either protocol. */
type ClientIdentity = { readonly globalId: number } | { readonly client?: string; readonly addr: string }
export const globalIdOfClient = (who: ClientIdentity): number =>
  'globalId' in who ? who.globalId : globalIdOf(who.client ?? 'client.admin', Number(who.addr.split('/').at(-1)))

export const speaksCeph = (io: AnyIo): boolean => io instanceof CephIoCtx || ('client' in io && (io.client as Rados).protocol === 'ceph')

/** The input of numops' `add`, in the encoding of the handle's protocol. */
export function addition(io: AnyIo, key: string, value: string): Uint8Array {
  return speaksCeph(io) ? out().bytes(key).bytes(value).done : pb.NumopsOp.encode({ key, value })
}
