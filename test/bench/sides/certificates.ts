// The certificate with which every side serves HTTPS on loopback, and the authority that the clients trust.
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { TlsFiles } from '../../../src/datadir/certificates.ts'
import { makeCertificates } from '../../support/certificates.ts'
import { scratchFolder } from '../scratch.ts'

let made: (TlsFiles & { readonly authorityFile: string }) | undefined

export function certificates(): NonNullable<typeof made> {
  if (made) return made
  made = { ...makeCertificates('Benchmark', ['127.0.0.1']), authorityFile: join(scratchFolder(), 'authority.crt') }
  writeFileSync(made.authorityFile, made.ca)
  return made
}

/** Puts the certificate where Sepiola and MinIO look for it. */
export function installCertificate(home: string): void {
  const folder = join(home, '.minio/certs')
  mkdirSync(folder, { recursive: true })
  writeFileSync(join(folder, 'public.crt'), certificates().cert)
  writeFileSync(join(folder, 'private.key'), certificates().key, { mode: 0o600 })
}
