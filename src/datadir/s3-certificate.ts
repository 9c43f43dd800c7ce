// The current certificate of the S3 endpoint, which the dashboard shares. The data directory has a copy from the last start, and the user's
// own files may have been renewed since.
import type { Logger } from '../base/mod.ts'
import { followKeyPair, type KeyPair } from '../env/node/certificate-renewal.ts'
import { type ClusterLayout, hasJoined } from './layout.ts'
import { s3Tls } from './tls.ts'

/** Returns a getter for the certificate, or undefined for HTTP. */
export function followS3Certificate(dir: string, layout: ClusterLayout, log: Logger): (() => KeyPair) | undefined {
  const installed = s3Tls(dir, layout)
  const { tls, tlsFiles } = layout.s3
  if (!installed) return undefined
  return tls === 'given' && tlsFiles && !hasJoined(layout) ? followKeyPair(tlsFiles, installed, log) : () => installed
}
