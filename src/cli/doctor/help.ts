// The usage and help texts of `sepiola doctor`.

export const doctorUsage = 'sepiola doctor [--report FILE]'

export const doctorHelp = `usage: ${doctorUsage}

Checks this machine, and the server or cluster of --dir, for the usual causes of trouble: the daemons, permissions, file systems, open files,
ports, clocks, health, redundancy and backups. The cluster may be stopped, and the folder need not exist yet. With --mon, it checks a remote
cluster, but not its machines. Run it as the user who runs Sepiola.

It repairs nothing. To try a file system, it creates and removes a temporary folder there. It waits 10 seconds for each reply of the
cluster, or as long as --connect-timeout allows.

  --report FILE   also write or replace a file for a bug report; it has no keys, names, paths, addresses, messages or variables

Each finding is ok, a warning, an error, or unchecked if its check could not run. The exit code is 0 if all are ok, and 2 for a usage error.
Otherwise it is 1 if there is an error, 3 if there is a warning, and 4 if a check could not run.`
