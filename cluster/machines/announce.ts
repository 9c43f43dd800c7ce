// The announcement with which the first machine reports its daemons to the monitors, along with the settings that joining machines need.

import { utf8 } from '../../src/base/mod.ts'
import { crushLocation } from '../../src/datadir/identity.ts'
import type { AdminCommand } from '../../src/datadir/keys.ts'
import { type ClusterLayout, hostOf } from '../../src/datadir/layout.ts'
import { daemonTls, ownAuthority } from '../../src/datadir/tls.ts'
import type { Announcement, SharedTlsSettings } from '../../src/mon/types.ts'
import { sharedNames } from '../config/s3-settings.ts'

async function tlsOf(dir: string, layout: ClusterLayout): Promise<SharedTlsSettings | undefined> {
  const files = daemonTls(dir, layout)
  if (!files) return undefined
  const { anchorOf, pinOf } = await import('../../src/datadir/certificates.ts')
  return { ca: files.ca, pin: pinOf(anchorOf(files) ?? files.ca), names: sharedNames(layout.s3) }
}

/** The monitors commit nothing if the announcement is unchanged. */
export async function announce(dir: string, layout: ClusterLayout, command: AdminCommand): Promise<void> {
  const { store, size, sizeGrows, options, s3 } = layout
  const ids = (daemons: readonly { readonly id: string }[]): string[] => daemons.map(({ id }) => id)
  const announcement: Announcement = {
    name: layout.machine?.name ?? (crushLocation()['host'] as string),
    host: hostOf(layout),
    mons: ids(layout.mons),
    osds: layout.osds.map(({ id, uuid }) => ({ id, uuid })),
    mdss: ids(layout.mdss),
    rgws: ids(layout.rgws),
    charter: { store, size, sizeGrows, options, s3, tls: await tlsOf(dir, layout) },
    authorityKey: layout.tls ? ownAuthority(dir)?.key : undefined,
  }
  await command({ prefix: 'machine announce' }, utf8(JSON.stringify(announcement)))
}
