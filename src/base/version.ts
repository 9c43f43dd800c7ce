// The program's version; the build replaces it with package.json's.
declare const SEPIOLA_VERSION: string | undefined

export const version: string = typeof SEPIOLA_VERSION === 'string' ? SEPIOLA_VERSION : '0.0.0-source'

/** The version fields of a daemon's metadata. `ceph_version` includes the format, because two releases can have the same number. */
export function versionMetadata(options: { get(name: 'debug_announced_format'): number }): Record<string, string> {
  const format = options.get('debug_announced_format')
  return { ceph_version: `sepiola version ${version} (format ${format})`, ceph_version_short: version, sepiola_format: String(format) }
}

/** The release that Sepiola names to Ceph's clients. Rook's operator refuses a cluster that is older than 19.2. */
export const CEPH_RELEASE = { number: '19.2.3', name: 'squid' } as const

/** The reply to `ceph tell DAEMON version`. */
export const cephDaemonVersion = {
  version: CEPH_RELEASE.number,
  release: CEPH_RELEASE.name,
  release_type: 'stable',
  sepiola_version: version,
}
