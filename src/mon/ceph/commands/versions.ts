// Versions in the output for Ceph's clients. Drivers parse `ceph version N.N.N` before they do anything else.
import { CEPH_RELEASE, fromUtf8, NEWEST_FORMAT, utf8 } from '../../../base/mod.ts'

/** The commands whose output contains the versions of daemons. */
const SHOWS_VERSIONS = /^(?:(?:(?:mon|osd|mds|mgr) )?(?:versions?|metadata|count-metadata)|service dump|status|report|fs status)$/
const OWN_VERSION = /sepiola version ([\w.+-]{1,64})(?: \(format (\d{1,9})\))?/g
const SHORT_VERSION = /("ceph_version_short": ?)"[^"]{0,64}"/g

/** Sepiola's name and version take the place of the commit hash. An older format is named too, because two releases can share a number. */
function inCephsForm(_text: string, version: string, format = String(NEWEST_FORMAT)): string {
  const build = format === String(NEWEST_FORMAT) ? version : `${version}-format${format}`
  return `ceph version ${CEPH_RELEASE.number} (sepiola-${build}) ${CEPH_RELEASE.name} (stable)`
}

export function withCephVersions(prefix: string, out: Uint8Array): Uint8Array {
  if (!SHOWS_VERSIONS.test(prefix)) return out
  return utf8(fromUtf8(out).replace(OWN_VERSION, inCephsForm).replace(SHORT_VERSION, `$1"${CEPH_RELEASE.number}"`))
}
