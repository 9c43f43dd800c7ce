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
  rgw_copy_share_above_bytes: {
    type: 'number',
    default: 16 << 20,
    min: 0,
    max: 2 ** 43,
    description:
      'A copy of a larger S3 object shares the data of its source, and keeps its ETag. A copy of a smaller object is written again.',
    takesEffect: 'immediately',
    format: 5,
  },
  rgw_stall_timeout_ms: {
    type: 'number',
    default: 0,
    min: 0,
    max: 3_600_000,
    format: 4,
    description:
      'The time without progress after which a gateway answers 503 with the cause, when it cannot reach its data. 0 waits indefinitely. Under `sepiola server` the default is 20000.',
    takesEffect: 'immediately',
  },
  rgw_lc_debug_interval: {
    type: 'number',
    default: -1,
    min: -1,
    max: 86_400,
    description: 'For tests: the number of seconds that lifecycle rules treat as one day. -1 uses real days.',
    takesEffect: 'immediately',
  },
  rgw_objexp_gc_interval: {
    type: 'number',
    default: 10,
    min: 1,
    max: 86_400,
    description: 'The number of seconds between two searches for Swift objects that have expired and are to be deleted.',
    takesEffect: 'immediately',
    format: 3,
  },
  rgw_bucket_logging_obj_roll_time: {
    type: 'number',
    default: 5,
    min: 1,
    max: 86_400,
    description: "The number of seconds for which a gateway buffers the records of a bucket's access log before it writes them.",
    takesEffect: 'immediately',
  },
  rgw_activity_history: {
    type: 'boolean',
    default: true,
    description: 'Whether gateways record deletions, replacements, changes of settings and rights, and sign-ins in the activity history.',
    takesEffect: 'immediately',
    format: 5,
  },
  rgw_activity_retention_days: {
    type: 'number',
    default: 90,
    min: 1,
    max: 36_500,
    description: 'The age in days at which an entry leaves the activity history.',
    takesEffect: 'immediately',
    format: 5,
  },
  rgw_activity_max_bytes: {
    type: 'number',
    default: 64 << 20,
    min: 1 << 20,
    max: 1 << 30,
    description:
      'The size of the activity history. Half of it is for deletions, a quarter for replacements, and the rest for changes, sign-ins and failures.',
    takesEffect: 'immediately',
    format: 5,
  },
  rgw_enable_usage_log: {
    type: 'boolean',
    default: true,
    description: 'Whether gateways count the requests and the transferred bytes of each owner, bucket and hour.',
    takesEffect: 'immediately',
    format: 3,
  },
  rgw_usage_log_tick_interval: {
    type: 'number',
    default: 5,
    min: 1,
    max: 86_400,
    description: 'The number of seconds for which a gateway buffers the figures of the usage log before it writes them.',
    takesEffect: 'immediately',
    format: 3,
  },
  rgw_usage_log_retention_days: {
    type: 'number',
    default: 400,
    min: 1,
    max: 36_500,
    description: "The age in days at which an entry of the usage log is removed, when its owner's log next grows.",
    takesEffect: 'immediately',
    format: 3,
  },
  rgw_crypt_vault_addr: {
    type: 'string',
    default: '',
    description:
      'The URL of a HashiCorp Vault server that holds the SSE-KMS keys in its transit engine. Without a URL, the monitors store the keys.',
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
    description:
      'The file that contains the Vault token. The gateway reads the file for each Vault request. Leave this option empty if a Vault agent adds the token.',
    takesEffect: 'immediately',
  },
  rgw_crypt_vault_namespace: { type: 'string', default: '', description: 'The Vault namespace, if any.', takesEffect: 'immediately' },
  rgw_cors_any_origin: {
    type: 'boolean',
    default: true,
    description: 'Whether web pages from any origin may send signed requests and form uploads to buckets that have no CORS rules.',
    takesEffect: 'immediately',
  },
  rgw_ignore_public_acls: {
    type: 'boolean',
    default: false,
    format: 4,
    description:
      'Whether public ACLs have no effect in any bucket, as in MinIO. They are still accepted and stored. Bucket policies are not affected.',
    takesEffect: 'immediately',
  },
  rgw_remote_addr_param: {
    type: 'string',
    default: 'REMOTE_ADDR',
    description:
      'The source of the client address that policies see. REMOTE_ADDR uses the connection. HTTP_X_FORWARDED_FOR uses the last entry of X-Forwarded-For, and is safe only if all clients pass through a proxy. A list of trusted proxies replaces this option.',
    takesEffect: 'immediately',
  },
  rgw_trust_forwarded_https: {
    type: 'boolean',
    default: false,
    description:
      "Whether policies trust a proxy's X-Forwarded-Proto or Forwarded header to show that the client used TLS. A list of trusted proxies replaces this option.",
    takesEffect: 'immediately',
  },
  rgw_obj_stripe_size_bytes: {
    type: 'number',
    default: 4 << 20,
    min: 64 << 10,
    max: 64 << 20,
    description:
      'The size of the pieces (RADOS objects) in which a large S3 object is stored, after its first piece. A server with one OSD does not split an object of up to four pieces and 16 MiB.',
    takesEffect: 'immediately',
  },
} as const satisfies Record<string, OptionSpec>
