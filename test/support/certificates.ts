// Certificates for tests that supply their own.
import { issue, makeAuthority, type TlsFiles } from '../../src/datadir/certificates.ts'

/** Creates a certificate authority with this name, and a certificate for these hosts. */
export const makeCertificates = (name: string, hosts: readonly string[]): TlsFiles => issue(makeAuthority(name), hosts)
