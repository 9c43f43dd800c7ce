// The options of S3 gateways.
import type { OptionSpec } from './option-spec.ts'

export const rgwOptions = {
  rgw_max_put_size_bytes: {
    type: 'number',
    default: 5 * 2 ** 30,
    min: 1,
    max: 2 ** 40,
    description: 'The maximum size of a single S3 PUT.',
    takesEffect: 'immediately',
  },
  rgw_lc_debug_interval: {
    type: 'number',
    default: -1,
    min: -1,
    max: 86_400,
    description: 'The length of a day for lifecycle rules, in seconds, for testing. -1 uses real days.',
    takesEffect: 'immediately',
  },
  rgw_bucket_logging_obj_roll_time: {
    type: 'number',
    default: 5,
    min: 1,
    max: 86_400,
    description: "The time for which the records of a bucket's access log are buffered before they are written, in seconds.",
    takesEffect: 'immediately',
  },
  rgw_crypt_vault_addr: {
    type: 'string',
    default: '',
    description:
      'The URL of the Vault server whose transit engine holds the named SSE-KMS keys. If it is empty, the monitors store the keys.',
    takesEffect: 'immediately',
  },
  rgw_crypt_vault_prefix: {
    type: 'string',
    default: '/v1/transit',
    description: "The URL path of Vault's transit engine.",
    takesEffect: 'immediately',
  },
  rgw_crypt_vault_token_file: {
    type: 'string',
    default: '',
    description: 'The file that contains the Vault token. It is read at each use. Leave it empty if a Vault agent adds the token.',
    takesEffect: 'immediately',
  },
  rgw_crypt_vault_namespace: { type: 'string', default: '', description: 'The Vault namespace, if any.', takesEffect: 'immediately' },
  rgw_cors_any_origin: {
    type: 'boolean',
    default: true,
    description: 'Whether web pages from any origin may send signed requests and form uploads to buckets that have no CORS rules.',
    takesEffect: 'immediately',
  },
  rgw_remote_addr_param: {
    type: 'string',
    default: 'REMOTE_ADDR',
    description: "The source of the client's address for policies. Use HTTP_X_FORWARDED_FOR behind a proxy that sets that header itself.",
    takesEffect: 'immediately',
  },
  rgw_trust_forwarded_https: {
    type: 'boolean',
    default: false,
    description: "Whether policies trust a proxy's X-Forwarded-Proto or Forwarded header to show that the client used TLS.",
    takesEffect: 'immediately',
  },
  rgw_obj_stripe_size_bytes: {
    type: 'number',
    default: 4 << 20,
    min: 64 << 10,
    max: 64 << 20,
    description: 'The size of the RADOS objects that store the tail of a large S3 object.',
    takesEffect: 'immediately',
  },
} as const satisfies Record<string, OptionSpec>
