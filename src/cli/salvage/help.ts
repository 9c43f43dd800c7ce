// The help text of `sepiola salvage`.
export const salvageUsage = 'usage: sepiola salvage DIR OUT [--client-key FILE]...'
export const salvageHelp = `${salvageUsage}

Writes the S3 buckets of a stopped server or cluster as plain files. DIR is the server's folder, a data directory or the path of one disk.
It is never changed, and may be damaged or read-only.
OUT must be empty or new. A copy of the metadata is kept in the temporary folder (TMPDIR) meanwhile.

  --client-key FILE   decrypt the objects that a client has encrypted with this key (SSE-C); FILE has 32 bytes, or their base64

OUT receives these files:

  BUCKET/KEY                            the current version of each complete object; a tenant's bucket is named BUCKET@TENANT
  _salvage/versions/BUCKET/KEY@VERSION  the older versions
  _salvage/unverified/BUCKET/KEY        objects that may be outdated or deleted
  _salvage/partial/BUCKET/KEY           objects with unreadable ranges, which are filled with zeros
  _salvage/objects.jsonl                each object's key, version, status, metadata and file, as one JSON line
  _salvage/problems.jsonl               the lines of the objects that are not complete, and the damage that was found

A name that cannot be a file name, or that is taken, gets a suffix that begins with a tilde. Only encrypted objects need more than the OSDs:
their keys are in master-keys.json or in a monitor's store. Users, policies, unfinished uploads, images and CephFS are not written.

The exit code is 0 if everything was written, 3 if something is missing or doubtful, and 1 if the command stopped early.`
