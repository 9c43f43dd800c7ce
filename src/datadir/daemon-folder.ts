// The name of a daemon's folder in a data directory, which is also the daemon's name.

export const DAEMON_FOLDER = /^(mon|osd|mds|rgw)\.[\w-]{1,64}$/
