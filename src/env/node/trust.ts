// Additional certificate authorities for the TLS connections that this thread opens.

/** Trusts certificates in PEM format in addition to Node's. The setting applies to the current thread only. @throws Error. */
export function trustCertificates(certificates: readonly string[]): void {
  if (certificates.length === 0) return
  const tls = process.getBuiltinModule('node:tls')
  tls.setDefaultCACertificates([...tls.getCACertificates(), ...certificates])
}
