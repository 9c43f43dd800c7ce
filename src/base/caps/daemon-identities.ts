// The identities that a cluster gives to its own daemons and machines. The monitors and the data directory must agree on them.

/** The capabilities of each daemon type, as Ceph's defaults have them. */
export const DAEMON_CAPS: Readonly<Record<'mon' | 'osd' | 'mds' | 'rgw', Readonly<Record<string, string>>>> = {
  mon: { mon: 'allow *' },
  osd: { mon: 'allow profile osd', osd: 'allow *' },
  mds: { mon: 'allow profile mds', osd: 'allow *', mds: 'allow *' },
  rgw: { mon: 'allow rw', osd: 'allow rwx' },
}

/** The manager's client name. Its key is derived from the monitors' secret, so it is not stored and no user can change it. */
export const MANAGER_ENTITY = 'client.sepiola-manager'

/** Returns the user name with which a machine that has joined the cluster authenticates to the monitors. */
export const machineEntity = (name: string): string => `client.machine.${name}`
