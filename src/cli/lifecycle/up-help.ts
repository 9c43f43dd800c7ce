// The usage and help texts of `sepiola up`.
import { dashboardFlagsHelp } from './dashboard.ts'

export const upUsage = 'sepiola up [--dir D] [OPTIONS]'

export const upHelp = `usage: ${upUsage}

Creates a cluster in the data directory D, or restarts the cluster that is already there, and waits for HEALTH_OK.

The defaults below apply to a new cluster. An existing cluster restarts with its saved settings, and the flags that you pass change them.
You can add OSDs and monitors, and change the number of metadata servers and gateways, the ports, the S3 keys, the options and TLS.
In a cluster of several machines, the monitors' ports and TLS cannot be changed.
The store type and the default pool size cannot be changed with flags. Lowering --osds or --mons removes nothing; use 'sepiola osd purge' or
'sepiola mon rm' for that.

Cluster options:
  --dir D                    the data directory (default: $SEPIOLA_DIR, or ./sepiola-data)
  --mons N                   the number of monitors (default: 3)
  --osds N                   the number of OSDs (default: 3)
  --disk PATH                run one OSD on the disk that is mounted at PATH, instead of in D; can be repeated
                             In an existing cluster, an empty disk adds an OSD, and a disk that has moved rejoins with its data.
  --topology FILE            a file that places the OSDs in hosts and racks; cannot be used with --osds or --disk
  --mds N                    the number of metadata servers (default: 1)
  --rgw N                    the number of S3 gateways (default: 1)
  --size N                   the number of replicas in each pool (default: 3, or the number of OSDs if that is smaller)
  --store block|memory       keep the data on disk (the default) or only in memory
  --memory SIZE              the memory that this machine's daemons use together, such as 600M; it is saved, and 'none' removes it
                             (default: 80% of a container's memory limit)
  --option NAME=VALUE        set a configuration option; can be repeated
  --detach                   run the daemons in the background and exit; without this flag, they stop when this command exits
  --restart                  restart daemons that crash; cannot be used with --detach

Network options:
  --host ADDRESS             the address that the daemons listen on and other machines connect to (default: 127.0.0.1)
                             With this flag, up prints the command that joins another machine. With an address other than loopback, the
                             defaults change to TLS, HTTPS for S3, and one monitor, because the other machines add their own monitors.
  --machine NAME             this machine's host name in the CRUSH map (default: its hostname)
  --token-file F             write the join token to this file instead of printing it
  --port-base P              the port of the first monitor (default: 6789); 0 chooses free ports
  --tls, --no-tls            enable or disable TLS between daemons and clients, with certificates that the cluster generates
  --tls-cert F --tls-key F --tls-ca F
                             enable TLS with your own certificate, key and CA
  --no-ceph-protocol, --ceph-protocol
                             reject or accept Ceph's own clients, which connect with D/ceph.conf (default: accept them)

S3 options (saved across restarts):
  --s3-port P                the port of the first gateway (default: 9000); 0 chooses a free port
  --s3-host ADDRESS          the listen address of the gateways (default: the value of --host); 0.0.0.0 allows access from the network
  --access-key A --secret-key S
                             the credentials of the first S3 user
  --s3-user UID[,ACCESS,SECRET]
                             create an additional S3 user at each start if it does not exist; can be repeated
  --bucket NAME,...          create these buckets for the first user at each start if they do not exist
  --setup FILE               apply this YAML or JSON file of buckets, users, keys and policies at each start; '' removes the setting
                             (default: $SEPIOLA_SETUP_FILE)
  --s3-domain NAME,...       domains for virtual-hosted-style requests to BUCKET.NAME; BUCKET.localhost always works
  --s3-region REGION         the region that the gateways report (default: us-east-1); clients can use any region
  --s3-url URL               the URL at which clients reach S3 through a proxy, which may have a path prefix; '' removes it
  --trusted-proxies A,...    the addresses and ranges of the proxies whose X-Forwarded headers count; '' clears the list
                             (default: $SEPIOLA_TRUSTED_PROXIES)
  --s3-tls, --no-s3-tls      enable or disable HTTPS, with a certificate that the cluster generates; up prints the path of its CA
  --s3-tls-cert F --s3-tls-key F [--s3-tls-ca F]
                             enable HTTPS with your own certificate and key; the CA is for clients
  --s3-anonymous, --no-s3-anonymous
                             enable or disable anonymous access, which treats unsigned requests as the first user's
                             WARNING: ANYONE WHO CAN REACH THE PORT CAN THEN READ, CHANGE AND DELETE EVERYTHING.
                             Browser requests from other origins are still rejected unless a bucket's CORS rules allow them.
  --s3-anonymous BUCKET,...  enable anonymous access only to the objects in these buckets, and create the buckets if necessary
  --s3-any-credentials[=everywhere|off]
                             run requests with unknown credentials as the first user; an address other than loopback requires 'everywhere'

${dashboardFlagsHelp}
  --no-dashboard             do not start the dashboard

If a daemon of an existing cluster fails to start, the other daemons run without it, and standard error explains the cause and the remedy.
The exit code is then 0, and the JSON output (--format json) has the fields 'health' and 'down'. If the cluster cannot serve any data, all
daemons are stopped and the exit code is 1.
In a cluster of several machines, up does not wait for machines that are down. Without a quorum, the local daemons keep running, 'health' is
NO_QUORUM, and the exit code is 0.`
