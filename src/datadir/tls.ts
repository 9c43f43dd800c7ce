// The TLS files of a data directory (Ceph's ms_cluster_mode and ms_client_mode `secure`). Every daemon uses tls/ca.pem, tls/cert.pem and
// tls/key.pem for the messenger and gRPC. Clients need only tls/ca.pem. tls/ca-key.pem exists if the cluster created its own CA.
import { existsSync } from 'node:fs'
import { textOf } from '../base/mod.ts'
import { fileError, type TlsSettings } from '../env/node/mod.ts'
import { readSmallFile } from './copies/small-files.ts'
import { makeFolderDurably, writeFileDurably } from './files.ts'
import { type ClusterLayout, paths } from './layout.ts'

type TlsFile = Parameters<typeof paths.tlsFile>[1]

const readFile = (path: string): string => {
  try {
    return readSmallFile(path).toString()
  } catch (cause) {
    throw fileError(`this cluster uses TLS, but ${path} cannot be read`, cause)
  }
}
const read = (dir: string, name: TlsFile): string => readFile(paths.tlsFile(dir, name))
/** Returns the TLS files for the directory's daemons, or undefined for plain TCP. */
export const daemonTls = (dir: string, { tls }: ClusterLayout): Readonly<Record<keyof TlsSettings, string>> | undefined =>
  tls ? { ca: read(dir, 'ca'), cert: read(dir, 'cert'), key: read(dir, 'key') } : undefined
/** Returns the CA certificate that a client needs, or undefined if the cluster does not use TLS. */
export const clientTls = (dir: string, { tls }: ClusterLayout): { readonly ca: string } | undefined =>
  tls ? { ca: read(dir, 'ca') } : undefined

/** Returns the certificate and key of the S3 gateways, or undefined for HTTP. */
export const s3Tls = (dir: string, { s3 }: ClusterLayout): { readonly cert: string; readonly key: string } | undefined =>
  s3.tls ? { cert: readFile(paths.s3TlsFile(dir, 'cert')), key: readFile(paths.s3TlsFile(dir, 'key')) } : undefined

export const ownAuthority = (dir: string): { readonly ca: string; readonly key: string } | undefined =>
  existsSync(paths.tlsFile(dir, 'ca-key')) ? { ca: read(dir, 'ca'), key: read(dir, 'ca-key') } : undefined

export function writeTlsFiles(dir: string, files: Readonly<Partial<Record<TlsFile, string>>>): void {
  makeFolderDurably(paths.tls(dir), 0o700)
  for (const [name, text] of Object.entries(files)) writeFileDurably(paths.tlsFile(dir, name as TlsFile), text)
}

/** Other programs that read keyrings treat this line as a comment. */
const AUTHORITY_LINE = /^# tls-ca = (\S+)\s*/m

/** Embeds the CA certificate in the keyring of a cluster with several machines, so that a remote client needs only that file. */
export function noteAuthority(dir: string, layout: ClusterLayout): void {
  const path = paths.keyring(dir)
  if (!layout.machine || !existsSync(path)) return
  const before = textOf(readSmallFile(path))
  const line = layout.tls ? `# tls-ca = ${Buffer.from(read(dir, 'ca')).toString('base64')}\n` : ''
  const text = `${before.replace(AUTHORITY_LINE, '').trimEnd()}\n${line}`
  if (text !== before) writeFileDurably(path, text)
}
/** Returns the PEM of the CA embedded in a keyring, if there is one. */
export const authorityInKeyring = (path: string): string | undefined => authorityIn(textOf(readSmallFile(path)))
/** Like `authorityInKeyring`, for the text of a keyring. */
export function authorityIn(keyring: string): string | undefined {
  const [, base64] = AUTHORITY_LINE.exec(keyring) ?? []
  return base64 && Buffer.from(base64, 'base64').toString()
}
