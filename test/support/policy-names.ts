// Policy names that IAM does not allow. MinIO 2025-01-20 accepts each form, except for LDAP's with its commas.

export const POLICY_NAMES: readonly string[] = [
  ...['acme/backend', 'acme%2Fbackend', '/top', 'ends/', 'Storage Admins', 'Büro', '研发', 'a:b', 'CORP\\Staff', 'a*', 'a"<&', 'a+b=c'],
  ...['Dev', 'dev', '__proto__', 'n'.repeat(255), 'CN=Storage,OU=Groups'],
]
