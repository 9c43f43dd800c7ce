// Additional certificate authorities for the TLS connections that this thread opens.

/** The certificates that each connection must add by itself, because the runtime cannot change its defaults. Node can from 22.19 on. */
const added: string[] = []

/** Trusts certificates in PEM format in addition to Node's. The setting applies to the current thread only. @throws Error. */
export function trustCertificates(certificates: readonly string[]): void {
  if (certificates.length === 0) return
  const tls = process.getBuiltinModule('node:tls')
  if (typeof tls.setDefaultCACertificates === 'function') tls.setDefaultCACertificates([...tls.getCACertificates(), ...certificates])
  else added.push(...certificates)
}

/** Returns Node's certificates and those of `trustCertificates`. */
export const trustedCertificates = (): string[] => [...process.getBuiltinModule('node:tls').getCACertificates(), ...added]

/** Returns the TLS options of a connection that names no authority of its own. */
export const defaultTrust = (): { ca?: string[] } => (added.length === 0 ? {} : { ca: trustedCertificates() })
