// Names damaged RADOS objects by their S3 bucket, key and version.
import type { Rados } from '../../librados/mod.ts'
import type { S3Owner } from '../../rgw/service/admin/damage.ts'
import type { DamagedObject, Owner, Search } from './types.ts'

function ownerOf({ bucket: stored, key, versionId, uploadId, part }: S3Owner): Owner {
  const query = versionId === undefined ? (uploadId === undefined ? '' : `?uploadId=${uploadId}`) : `?versionId=${versionId}`
  // S3 clients address the bucket of a tenant as TENANT:BUCKET.
  const bucket = stored.replace('/', ':')
  return {
    name: `s3://${bucket}${key === undefined ? '' : `/${key}`}${query}`,
    type: 's3',
    bucket,
    ...(key === undefined ? {} : { key }),
    ...(versionId === undefined ? {} : { version_id: versionId }),
    ...(uploadId === undefined ? {} : { upload_id: uploadId }),
    ...(part === undefined ? {} : { part }),
  }
}

export async function searchS3(rados: Rados, objects: readonly DamagedObject[], search: Search): Promise<void> {
  const { gatewayApplication, gatewayPoolNames } = await import('../../rgw/stored-format.ts')
  const isOfGateway = (pool: string): boolean =>
    Object.hasOwn(rados.osdMap.poolByName(pool)?.application ?? {}, gatewayApplication('sepiola'))
  const own = objects.filter(({ pool, oid, snap }) => snap === 0 && (isOfGateway(pool) || oid.includes('__shadow_')))
  // Opening the store would create the pools that are missing.
  if (own.length === 0 || !Object.values(gatewayPoolNames('sepiola')).every((name) => rados.osdMap.poolByName(name))) return
  const [{ findS3Owners }, { openUnchecked }] = await Promise.all([
    import('../../rgw/service/admin/damage.ts'),
    import('../../rgw/service/admin/open-store.ts'),
  ])
  const store = await openUnchecked(rados.env, rados)
  try {
    await findS3Owners(store, own, {
      ...search,
      found: (object, owner) =>
        owner === 'deleted' ? search.found(object, owner) : search.found(object, ownerOf(owner), owner.range && [owner.range]),
      alsoFound: (object, owner) => search.alsoFound(object, ownerOf(owner), owner.range && [owner.range]),
    })
  } finally {
    await store.stop()
  }
}
