// Enables TLS for a cluster, with generated certificates or with certificates that the user supplies.
import { existsSync, readFileSync } from 'node:fs'
import { hostname } from 'node:os'
import { SepiolaError, textOf } from '../../src/base/mod.ts'
import { anchorOf, checkCertificates, isFor, isMadeFor, issue, makeAuthority, type TlsFiles } from '../../src/datadir/certificates.ts'
import { removeWithCopy } from '../../src/datadir/copies/copy-file.ts'
import { type ClusterLayout, hostOf, paths, writeLayout } from '../../src/datadir/layout.ts'
import { daemonTls, ownAuthority, writeTlsFiles } from '../../src/datadir/tls.ts'

/** `true` generates a CA and a certificate. An object gives the paths of the user's PEM files. */
export type TlsChoice = true | { readonly cert: string; readonly key: string; readonly ca: string }

/** Reads the user's files and checks that they are valid and match each other. @throws SepiolaError ENOENT, EINVAL. */
export function readTlsFiles(choice: Exclude<TlsChoice, true>): TlsFiles {
  const read = (what: string, path: string): string => {
    try {
      return textOf(readFileSync(path))
    } catch (cause) {
      throw new SepiolaError('ENOENT', `cannot read the ${what} ${path}: ${(cause as Error).message}`, { cause })
    }
  }
  const files = { cert: read('certificate', choice.cert), key: read('key', choice.key), ca: read('CA', choice.ca) }
  try {
    checkCertificates(files)
  } catch (cause) {
    const paths = [...new Set([choice.cert, choice.key, choice.ca])].join(', ')
    throw new SepiolaError('EINVAL', `${(cause as Error).message} (files: ${paths})`, { cause })
  }
  return files
}

/** Reads the files of a joining machine and checks that the cluster's CA signed them. @throws SepiolaError ENOENT, EINVAL. */
export function readSignedBy(ca: string, choice: Exclude<TlsChoice, true>): TlsFiles {
  const files = { ...readTlsFiles(choice), ca }
  if (!anchorOf(files))
    throw new SepiolaError(
      'EINVAL',
      `the certificate ${choice.cert} is not signed by the cluster's CA: use --tls-cert with a certificate that this CA issued`,
    )
  return files
}

/** Checks that the user's certificate, whether new or saved, is valid for this host. @throws SepiolaError EINVAL. */
export function assertCertificateFor(dir: string, host: string, before: ClusterLayout | undefined, choice: TlsChoice | undefined): void {
  const files = typeof choice === 'object' ? readTlsFiles(choice) : before && daemonTls(dir, before)
  if (!files || isFor(files.cert, host) || (before && typeof choice !== 'object' && isMadeFor(before.fsid, files.ca))) return
  throw new SepiolaError(
    'EINVAL',
    `the certificate is not valid for ${host}: provide a matching certificate with --tls-cert, --tls-key and --tls-ca`,
  )
}

/**
 * Makes a stopped cluster require TLS. Given files replace the existing files. Otherwise the existing files are kept, except that a
 * generated certificate is reissued when the host changes.
 * @param formerHost stays in the certificate, because a failed startup reverts to it.
 * @throws SepiolaError ENOENT or EINVAL (the files).
 */
export function useTls(dir: string, layout: ClusterLayout, choice: TlsChoice, formerHost = hostOf(layout)): ClusterLayout {
  const kept = ownAuthority(dir)
  if (choice !== true) {
    const files = readTlsFiles(choice)
    removeWithCopy(paths.tlsFile(dir, 'ca-key'))
    writeTlsFiles(dir, files)
  } else {
    const there = daemonTls(dir, layout)
    // Earlier releases did not keep the CA's key. If machines are to join, a new CA replaces such a CA.
    if (there && (!layout.machine || !isMadeFor(layout.fsid, there.ca) || (kept && isFor(there.cert, hostOf(layout))))) return layout
    const authority = kept ?? makeAuthority(layout.fsid)
    const hosts = [...layout.mons, ...layout.osds, ...layout.mdss, ...layout.rgws].map(({ host }) => host)
    writeTlsFiles(dir, issue(authority, [...hosts, formerHost, 'localhost', '127.0.0.1', '::1', hostname()]))
    // Written last, because it marks the other files as complete.
    if (!existsSync(paths.tlsFile(dir, 'ca-key'))) writeTlsFiles(dir, { 'ca-key': authority.key })
  }
  const next = { ...layout, tls: true }
  writeLayout(dir, next)
  return next
}
