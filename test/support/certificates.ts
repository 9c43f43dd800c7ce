// Certificates for tests that bring their own.
import { issue, makeAuthority, type TlsFiles } from '../../src/datadir/certificates.ts'

/** An authority of that name, and a certificate for these hosts. */
export const makeCertificates = (name: string, hosts: readonly string[]): TlsFiles => issue(makeAuthority(name), hosts)
