// The usage and help texts of `sepiola rgw`.

export const serveUsage = 'sepiola rgw serve [--conf FILE] [--id NAME] [OPTIONS]'

export const rgwHelp = `usage: ${serveUsage}
       sepiola rgw COMMAND [--conf FILE] [--id NAME]

'rgw serve' runs an S3 gateway in the foreground until Ctrl-C, on Ceph or on Sepiola. On Ceph, it creates and uses only pools of its own,
named sepiola.rgw.*, and shares no users or buckets with radosgw. Several gateways can serve one cluster.

Any other COMMAND manages the gateway's users and buckets, as in 'sepiola rgw user create'. 'sepiola help radosgw-admin' lists them.

Options of 'rgw serve':
  --host ADDRESS             the listen address (default: 127.0.0.1); 0.0.0.0 allows access from the network
  --port P                   the port (default: 9000); 0 chooses a free port
  --tls-cert F --tls-key F   serve HTTPS with this certificate and key
  --access-key A             give this key to the user 'admin', which is created if it does not exist and can access every bucket
                             If another user has this access key, that user keeps it and receives the secret key.
  --secret-key-file F        a file with its secret key; - means standard input
  --secret-key S             its secret key; other users of this machine can see arguments
  --bucket NAME,...          create these buckets for that user if they do not exist
  --domain NAME,...          domains for virtual-hosted-style requests to BUCKET.NAME; BUCKET.localhost always works
  --region REGION            the region that the gateway reports (default: us-east-1)
  --option NAME=VALUE        set one of the gateway's options, whose names begin with rgw_; can be repeated
                             It overrides 'sepiola config set'. The rgw_ options in Ceph's configuration are for radosgw, and do not apply.`
