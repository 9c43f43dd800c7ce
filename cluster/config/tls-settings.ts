// Makes a cluster speak TLS: with certificates of its own, or with those that a user gives.
import { existsSync, readFileSync } from 'node:fs'
import { hostname } from 'node:os'
import { SepiolaError, textOf } from '../../src/base/mod.ts'
import { anchorOf, checkCertificates, isFor, isMadeFor, issue, makeAuthority, type TlsFiles } from '../../src/datadir/certificates.ts'
import { type ClusterLayout, hostOf, paths, writeLayout } from '../../src/datadir/layout.ts'
import { daemonTls, ownAuthority, writeTlsFiles } from '../../src/datadir/tls.ts'
import { removeFile } from '../../src/env/node/mod.ts'

/** true: an authority and a certificate of the cluster's own; otherwise files of the user's, by path. */
export type TlsChoice = true | { readonly cert: string; readonly key: string; readonly ca: string }

/** Files of the user's, whole and fit for one another. @throws SepiolaError ENOENT, EINVAL. */
export function readTlsFiles(choice: Exclude<TlsChoice, true>): TlsFiles {
  const read = (what: string, path: string): string => {
    try {
      return textOf(readFileSync(path))
    } catch (cause) {
      throw new SepiolaError('ENOENT', `cannot read the ${what} ${path}: ${(cause as Error).message}`, { cause })
    }
  }
  const files = { cert: read('certificate', choice.cert), key: read('key', choice.key), ca: read('CA', choice.ca) }
  checkCertificates(files)
  return files
}

/** Those of a machine that joins a cluster with that CA. @throws SepiolaError ENOENT, EINVAL. */
export function readSignedBy(ca: string, choice: Exclude<TlsChoice, true>): TlsFiles {
  const files = { ...readTlsFiles(choice), ca }
  if (!anchorOf(files)) throw new SepiolaError('EINVAL', `the certificate ${choice.cert} is not signed by the cluster's CA`)
  return files
}

/** Whether a user's certificate, given now or before, lets others call this host. @throws SepiolaError EINVAL. */
export function assertCertificateFor(dir: string, host: string, before: ClusterLayout | undefined, choice: TlsChoice | undefined): void {
  const files = typeof choice === 'object' ? readTlsFiles(choice) : before && daemonTls(dir, before)
  if (!files || isFor(files.cert, host) || (before && typeof choice !== 'object' && isMadeFor(before.fsid, files.ca))) return
  throw new SepiolaError('EINVAL', `the certificate is not for ${host}: give one that is with --tls-cert, --tls-key and --tls-ca`)
}

/**
 * Makes a stopped cluster one that speaks TLS alone. Files given replace those there are; without, what it has stays, but that a certificate of its own
 * follows its host.
 * @param formerHost is kept in the certificate: a start that fails goes back to it.
 * @throws SepiolaError ENOENT, EINVAL (files).
 */
export function useTls(dir: string, layout: ClusterLayout, choice: TlsChoice, formerHost = hostOf(layout)): ClusterLayout {
  const kept = ownAuthority(dir)
  if (choice !== true) {
    const files = readTlsFiles(choice)
    removeFile(paths.tlsFile(dir, 'ca-key'))
    writeTlsFiles(dir, files)
  } else {
    const there = daemonTls(dir, layout)
    // Earlier versions kept no key of their authority: where machines are to join, another takes its place.
    if (there && (!layout.machine || !isMadeFor(layout.fsid, there.ca) || (kept && isFor(there.cert, hostOf(layout))))) return layout
    const authority = kept ?? makeAuthority(layout.fsid)
    const hosts = [...layout.mons, ...layout.osds, ...layout.mdss, ...layout.rgws].map(({ host }) => host)
    writeTlsFiles(dir, issue(authority, [...hosts, formerHost, 'localhost', '127.0.0.1', '::1', hostname()]))
    // Last: with it the other files count as whole.
    if (!existsSync(paths.tlsFile(dir, 'ca-key'))) writeTlsFiles(dir, { 'ca-key': authority.key })
  }
  const next = { ...layout, tls: true }
  writeLayout(dir, next)
  return next
}
