// The program's version; the build replaces it with package.json's.
declare const SEPIOLA_VERSION: string | undefined
/** Daemons tell each other their version. In the laboratory they must send the bytes that they send in `npm run sim`. */
declare const SEPIOLA_LABORATORY: true | undefined

export const version: string =
  typeof SEPIOLA_VERSION === 'string' && typeof SEPIOLA_LABORATORY === 'undefined' ? SEPIOLA_VERSION : '0.0.0-source'

/** The part of a daemon's metadata that names it, by Ceph's names. */
export const versionMetadata = { ceph_version: `sepiola version ${version}`, ceph_version_short: version }
