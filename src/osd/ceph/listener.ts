// The OSD's listener for Ceph clients. They authenticate with tickets, as native clients do.
import { EntityKind } from '../../ceph/encoding/mod.ts'
import { authenticateByTicket, CephListener, type CephListenerOptions, type ServeCeph } from '../../ceph/mod.ts'
import type { AuthServer } from '../../msg/mod.ts'

export const createCephListener = (
  { env, options, log }: Pick<CephListenerOptions, 'env' | 'options' | 'log'>,
  osd: { readonly id: number; readonly nonce: number },
  tickets: AuthServer,
  serve: ServeCeph,
): CephListener =>
  new CephListener({
    env,
    options,
    log,
    self: { kind: EntityKind.osd, ...osd },
    auth: authenticateByTicket(tickets, env.random),
    serve,
    dataStays: true,
  })
