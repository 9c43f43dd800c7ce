// The categories of the usage log, which are the names that Ceph's gateway gives its operations.

const named: Readonly<Record<string, string>> = {
  ListObjects: 'list_bucket',
  ListObjectsV2: 'list_bucket',
  ListObjectVersions: 'list_bucket',
  HeadBucket: 'stat_bucket',
  HeadObject: 'get_obj',
  Website: 'get_obj',
  SelectObjectContent: 'get_obj',
  UploadPart: 'put_obj',
  UploadPartCopy: 'put_obj',
  DeleteObjects: 'multi_object_delete',
  CreateMultipartUpload: 'init_multipart',
  CompleteMultipartUpload: 'complete_multipart',
  AbortMultipartUpload: 'abort_multipart',
  ListParts: 'list_multipart',
  ListMultipartUploads: 'list_bucket_multiparts',
  GetBucketAcl: 'get_acls',
  GetObjectAcl: 'get_acls',
  PutBucketAcl: 'put_acls',
  PutObjectAcl: 'put_acls',
  GetBucketCors: 'get_cors',
  PutBucketCors: 'put_cors',
  DeleteBucketCors: 'delete_cors',
  GetBucketLifecycleConfiguration: 'get_lifecycle',
  PutBucketLifecycleConfiguration: 'put_lifecycle',
  DeleteBucketLifecycle: 'delete_lifecycle',
  GetObjectAttributes: 'get_obj_attrs',
  GetUsage: 'get_self_usage',
  '': 'other',
}

/** @param operation AWS's name of an operation. Unless Ceph has another name, PutObjectTagging becomes `put_obj_tags`, and so on. */
export const categoryOf = (operation: string): string =>
  named[operation] ??
  operation
    .replace(/(?<=.)[A-Z]/g, '_$&')
    .toLowerCase()
    .replace('_object', '_obj')
    .replace('_tagging', '_tags')
