// The flags of TLS between daemons and of HTTPS for S3. Several flags make up each of the two options, so their rows declare none.
import type { ClusterOptions } from '../../../cluster/mod.ts'
import { type FlagValues, HIDDEN_SWITCH } from '../common/declaration.ts'
import { UsageError } from '../common/io.ts'
import { toggleFlag } from './read.ts'

export const TLS_FLAGS = {
  tls: {
    label: '--tls, --no-tls',
    help: 'enable or disable TLS between daemons and clients, with certificates that the cluster generates',
  },
  'no-tls': HIDDEN_SWITCH,
  'tls-cert': { value: 'F', help: 'enable TLS with your own certificate; requires --tls-key and --tls-ca' },
  'tls-key': { value: 'F', help: 'the key of that certificate' },
  'tls-ca': { value: 'F', isGlobal: true, help: 'the CA of that certificate' },
} as const

export const S3_TLS_FLAGS = {
  's3-tls': {
    label: '--s3-tls, --no-s3-tls',
    help: 'enable or disable HTTPS, with a certificate that the cluster generates; up prints the path of its CA',
  },
  'no-s3-tls': HIDDEN_SWITCH,
  's3-tls-cert': { value: 'F', help: 'enable HTTPS with your own certificate; requires --s3-tls-key' },
  's3-tls-key': { value: 'F', help: 'the key of that certificate' },
  's3-tls-ca': { value: 'F', help: 'the CA of that certificate, for clients; it is optional' },
} as const

/** @param ca the value of the global flag --tls-ca. @throws UsageError. */
export function tlsChoice(flags: FlagValues<typeof TLS_FLAGS>, ca: string | undefined): ClusterOptions['tls'] {
  const { 'tls-cert': cert, 'tls-key': key } = flags
  const isTls = toggleFlag(flags, 'tls')
  if (cert === undefined && key === undefined && ca === undefined) return isTls
  if (isTls === false) throw new UsageError('--no-tls cannot be used with --tls-cert, --tls-key or --tls-ca')
  if (cert === undefined || key === undefined || ca === undefined)
    throw new UsageError('--tls-cert, --tls-key and --tls-ca must be used together')
  return { cert, key, ca }
}

/** @throws UsageError. */
export function s3TlsChoice(flags: FlagValues<typeof S3_TLS_FLAGS>): ClusterOptions['s3Tls'] {
  const { 's3-tls-cert': cert, 's3-tls-key': key, 's3-tls-ca': ca } = flags
  const isTls = toggleFlag(flags, 's3-tls')
  if (cert === undefined && key === undefined && ca === undefined) return isTls
  if (cert === undefined || key === undefined) throw new UsageError('--s3-tls-cert and --s3-tls-key must be used together')
  if (isTls === false) throw new UsageError('--no-s3-tls cannot be used with --s3-tls-cert, --s3-tls-key or --s3-tls-ca')
  return { cert, key, ca }
}
