// TLS of a cluster's directory (Ceph's ms_cluster_mode and ms_client_mode `secure`): tls/ca.pem, tls/cert.pem and tls/key.pem, for the messenger and gRPC
// of every daemon of the directory; clients need tls/ca.pem alone. tls/ca-key.pem is where the cluster has made its own authority.
import { existsSync, readFileSync } from 'node:fs'
import { SepiolaError, textOf } from '../base/mod.ts'
import type { TlsSettings } from '../env/node/mod.ts'
import { makeFolderDurably, writeFileDurably } from './files.ts'
import { type ClusterLayout, paths } from './layout.ts'

type TlsFile = Parameters<typeof paths.tlsFile>[1]

const readFile = (path: string): string => {
  try {
    return readFileSync(path, 'utf8')
  } catch (cause) {
    throw new SepiolaError('ENOENT', `this cluster speaks TLS, but ${path} cannot be read`, { cause })
  }
}
const read = (dir: string, name: TlsFile): string => readFile(paths.tlsFile(dir, name))
/** What a daemon of the directory listens with; undefined: plain TCP. */
export const daemonTls = (dir: string, { tls }: ClusterLayout): Readonly<Record<keyof TlsSettings, string>> | undefined =>
  tls ? { ca: read(dir, 'ca'), cert: read(dir, 'cert'), key: read(dir, 'key') } : undefined
/** What a client of the directory's cluster needs. */
export const clientTls = (dir: string, { tls }: ClusterLayout): { readonly ca: string } | undefined =>
  tls ? { ca: read(dir, 'ca') } : undefined

/** What the S3 gateways of the directory listen with; undefined: HTTP. */
export const s3Tls = (dir: string, { s3 }: ClusterLayout): { readonly cert: string; readonly key: string } | undefined =>
  s3.tls ? { cert: readFile(paths.s3TlsFile(dir, 'cert')), key: readFile(paths.s3TlsFile(dir, 'key')) } : undefined

export const ownAuthority = (dir: string): { readonly ca: string; readonly key: string } | undefined =>
  existsSync(paths.tlsFile(dir, 'ca-key')) ? { ca: read(dir, 'ca'), key: read(dir, 'ca-key') } : undefined

export function writeTlsFiles(dir: string, files: Readonly<Partial<Record<TlsFile, string>>>): void {
  makeFolderDurably(paths.tls(dir), 0o700)
  for (const [name, text] of Object.entries(files)) writeFileDurably(paths.tlsFile(dir, name as TlsFile), text)
}

/** A comment to whoever else reads keyrings. */
const AUTHORITY_LINE = /^# tls-ca = (\S+)\s*/m

/** Has the keyring of a machine among several name the authority: that one file is then all that a client elsewhere needs. */
export function noteAuthority(dir: string, layout: ClusterLayout): void {
  const path = paths.keyring(dir)
  if (!layout.machine || !existsSync(path)) return
  const before = textOf(readFileSync(path))
  const line = layout.tls ? `# tls-ca = ${Buffer.from(read(dir, 'ca')).toString('base64')}\n` : ''
  const text = `${before.replace(AUTHORITY_LINE, '').trimEnd()}\n${line}`
  if (text !== before) writeFileDurably(path, text)
}
/** PEM; undefined: it names none. */
export function authorityInKeyring(path: string): string | undefined {
  const [, base64] = AUTHORITY_LINE.exec(textOf(readFileSync(path))) ?? []
  return base64 && Buffer.from(base64, 'base64').toString()
}
