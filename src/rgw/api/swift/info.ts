// GET /info: the features and limits that clients adapt to.
import type { Options } from '../../../base/mod.ts'
import { CONTAINER_NAME_MAX_BYTES } from '../../common/bucket-names.ts'
import { KEY_MAX_BYTES } from '../../http/request.ts'
import type { S3Response } from '../../http/response.ts'
import { USER_METADATA_MAX_BYTES } from '../../service/objects/metadata.ts'
import { BULK_MAX } from './delete.ts'
import { textResponse } from './formats.ts'
import { DYNAMIC_SEGMENTS_MAX } from './large-objects.ts'
import { LISTING_MAX } from './listing.ts'
import { ITEMS_MAX } from './metadata-items.ts'
import { MANIFEST_MAX_BYTES, STATIC_SEGMENTS_MAX } from './put-manifest.ts'
import { tempUrlDigests, tempUrlMethods } from './temp-url.ts'
import { STORAGE_POLICY } from './unsupported.ts'

export function info(options: Options): S3Response {
  const features = {
    swift: {
      max_file_size: options.get('rgw_max_put_size_bytes'),
      account_listing_limit: LISTING_MAX,
      container_listing_limit: LISTING_MAX,
      max_container_name_length: CONTAINER_NAME_MAX_BYTES,
      max_object_name_length: KEY_MAX_BYTES,
      max_meta_count: ITEMS_MAX,
      max_meta_overall_size: USER_METADATA_MAX_BYTES,
      policies: [{ name: STORAGE_POLICY, default: true }],
    },
    bulk_delete: { max_deletes_per_request: BULK_MAX, max_failed_deletes: BULK_MAX },
    container_quotas: {},
    dlo: { max_segments: DYNAMIC_SEGMENTS_MAX },
    object_versioning: {},
    slo: { max_manifest_segments: STATIC_SEGMENTS_MAX, max_manifest_size: MANIFEST_MAX_BYTES, min_segment_size: 1 },
    tempauth: { account_acls: false },
    versioned_writes: { allowed_flags: ['x-versions-location', 'x-history-location'] },
    tempurl: { methods: tempUrlMethods, allowed_digests: [...tempUrlDigests.values()] },
  }
  return textResponse(200, 'application/json', JSON.stringify(features))
}
