// The policy actions for versions of objects, such as s3:GetObjectVersion for s3:GetObject.

const VERSION_ACTIONS: Readonly<Record<string, string>> = Object.fromEntries(
  [
    'GetObject',
    'GetObjectAcl',
    'GetObjectAttributes',
    'GetObjectTagging',
    'GetObjectTorrent',
    'PutObjectAcl',
    'PutObjectTagging',
    'DeleteObject',
    'DeleteObjectTagging',
  ].map((name) => [`s3:${name}`, `s3:${name.replace('Object', 'ObjectVersion')}`]),
)
/** Returns the action for a request. Requests that name a version have their own actions. */
export const actionFor = (action: string, versionId: string | undefined): string =>
  versionId === undefined ? action : (VERSION_ACTIONS[action] ?? action)
