// The usage and help texts of `sepiola server`.

export const serverUsage = 'sepiola server DIR [OPTIONS]'

export const serverHelp = `usage: ${serverUsage}

Runs a durable S3 server in one process. It accepts the command line and the variables of 'minio server'.

The data is stored in DIR/.sepiola, which is an ordinary cluster with one monitor and one OSD. Other commands reach it with --dir DIR.
Each empty folder in DIR becomes a bucket. A DIR that contains other files, such as MinIO's data, is refused and left unchanged.

MinIO's options:
  --address [HOST]:PORT      the S3 endpoint (default: :9000, which listens on all addresses)
  --console-address [HOST]:PORT
                             the dashboard, where the root user signs in (default: a free port on 127.0.0.1)
  --certs-dir DIR, -S DIR    serve HTTPS if this folder contains public.crt and private.key, which are reloaded when they change
                             (default: ~/.minio/certs)
  --quiet                    print only warnings and errors
  --json                     print the endpoints and the warnings as JSON
  --anonymous                do not print the root user's name; its password is never printed

Further options:
  --setup FILE               a YAML or JSON file of buckets, users, keys and policies, which each start applies; it deletes nothing
  --s3-any-credentials[=everywhere]
                             run requests with unknown credentials as the root user; an address other than loopback requires 'everywhere'
  --osds N                   the number of OSDs; a higher number adds OSDs (default: 1)
  --mds N                    the number of metadata servers (default: 0)
  --memory SIZE              the memory that the server uses, such as 250M or 2G; it is saved, and 'none' removes it
                             (default: 80% of a container's memory limit)
  --option NAME=VALUE        set a configuration option; can be repeated
  --host ADDRESS             the address at which other machines reach the cluster; prints the command that joins a machine
                             'sepiola cluster open ADDRESS' does the same for a running server.
  --machine NAME             this machine's host name in the CRUSH map (default: its hostname)
  --port-base P              the port of the monitor (default: a free port, or 6789 with --host and in the image)
  --tls, --no-tls            enable or disable TLS between daemons (default: enabled with --host)

Variables (each also works with the prefix SEPIOLA_, which takes precedence):
  MINIO_ROOT_USER, MINIO_ROOT_PASSWORD
                             the root user's access key and secret key; a change revokes the previous key
                             The names MINIO_ACCESS_KEY and MINIO_SECRET_KEY work too. With the suffix _FILE, each names a file to read.
                             A new DIR defaults to minioadmin:minioadmin, and then listens only on loopback unless it runs in the image.
  MINIO_DEFAULT_BUCKETS      buckets to create, as NAME[:download|upload|public],...; the suffix grants anonymous access to a new bucket
  MINIO_DOMAIN               domains for virtual-hosted-style requests, separated by commas
  MINIO_SITE_REGION          the region that the server reports; MINIO_REGION and MINIO_REGION_NAME work too
  MINIO_NOTIFY_WEBHOOK_ENABLE[_ID], MINIO_NOTIFY_WEBHOOK_ENDPOINT[_ID], MINIO_NOTIFY_WEBHOOK_AUTH_TOKEN[_ID]
                             the notification target arn:minio:sqs::ID:webhook; the default ID is _
  MINIO_BROWSER              off disables the dashboard
  MINIO_BROWSER_REDIRECT_URL, MINIO_SERVER_URL
                             the public URLs of the dashboard and of the S3 endpoint, behind a proxy; each may have a path prefix
  MINIO_BROWSER_REDIRECT     off stops sending browsers from the S3 endpoint to the dashboard
  MINIO_API_CORS_ALLOW_ORIGIN
                             the origins whose pages may use buckets that have no CORS rules, separated by commas (default: *)
  MINIO_IDENTITY_OPENID_CONFIG_URL, _CLIENT_ID, _CLIENT_SECRET
                             single sign-on with this OpenID Connect provider; a suffix such as _GOOGLE defines a further provider
                             The other settings are _CLAIM_NAME, _CLAIM_PREFIX, _CLAIM_USERINFO, _ROLE_POLICY, _SCOPES, _DISPLAY_NAME,
                             _REDIRECT_URI, _REDIRECT_URI_DYNAMIC, _ENABLE and _KEY_DAYS.
  MINIO_KMS_SECRET_KEY       NAME:KEY, with 32 bytes in base64: a key outside DIR, without which encrypted objects cannot be read
                             With the suffix _FILE, it names a file to read.
  MINIO_VOLUMES, MINIO_ADDRESS, MINIO_CONSOLE_ADDRESS
                             the defaults of DIR, --address and --console-address
  MINIO_MEMLIMIT             the default of --memory
  MINIO_CONFIG_ENV_FILE      a file of NAME=VALUE lines, which override the environment
  SEPIOLA_KMS_LOST_KEY       the NAME of a lost MINIO_KMS_SECRET_KEY, to start without its objects
  SEPIOLA_GATEWAY_THREADS    the number of threads that serve S3, from 1 to 8 (default: up to one for each core, added under load)
  SEPIOLA_SETUP_FILE         the default of --setup
  SEPIOLA_TRUSTED_PROXIES    the addresses and ranges of the proxies whose X-Forwarded headers count, separated by commas
  SEPIOLA_CONSOLE_FAULTS     on offers fault injection in the dashboard
  SEPIOLA_ANY_CREDENTIALS    on or everywhere: the default of --s3-any-credentials
  SEPIOLA_BACKUP_TARGET, SEPIOLA_BACKUP_PASSPHRASE_FILE, SEPIOLA_BACKUP_EVERY
                             back up to this folder or S3 URL at this interval, such as 6h; both paths must be outside DIR
                             The other options of 'sepiola backup schedule set' are SEPIOLA_BACKUP_AT, _KEEP_LAST, _KEEP_DAILY,
                             _KEEP_WEEKLY, _KEEP_MONTHLY, _VERIFY_EVERY, _CREDENTIALS_FILE, _PROFILE, _REGION, _CA,
                             _VIRTUAL_HOSTED and _REQUESTER_PAYS.

Any other MINIO_ variable has no effect and causes a warning. A variable that disables the root user or encrypts
all objects is refused.`
