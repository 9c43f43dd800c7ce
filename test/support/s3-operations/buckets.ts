// The rows of the operations that create, delete and list buckets, and that list their objects.
import { Key, type Prepare, type Rows, Tag } from './row.ts'

/** Stores two objects, and hides the second with a delete marker. */
const withObjects: Prepare = async ({ put, owner }) => {
  await put(Key)
  await owner('DeleteObject', await put('removed'))
  return {}
}

export const bucketRows: Rows = {
  CreateBucket: {
    effect: ['HeadBucket', {}],
    documents: [{ LocationConstraint: 'eu-west-1', Tags: [Tag] }],
    refused: { Location: { Location: { Name: 'zone' } }, Bucket: { Bucket: { Type: 'Directory' } } },
    obeyed: /^(LocationConstraint|Tags\.(Key|Value))$/,
    fuzz: [['PUT /BUCKET-new', { CreateBucketConfiguration: { LocationConstraint: 'us-east-1' } }]],
  },
  HeadBucket: { action: 'ListBucket' },
  GetBucketLocation: { answer: { LocationConstraint: undefined } },
  DeleteBucket: { effect: ['ListObjects', 'NoSuchBucket'] },
  ListBuckets: {
    action: 'ListAllMyBuckets',
    tour: ({ bucket }) => ({ Prefix: bucket }),
    answer: ({ Prefix }) => ({ Buckets: [{ Name: Prefix }] }),
  },
  ListObjects: { action: 'ListBucket', tour: withObjects, answer: { Contents: [{ Key }] } },
  ListObjectsV2: { action: 'ListBucket', tour: withObjects, answer: { Contents: [{ Key }] } },
  ListObjectVersions: {
    action: 'ListBucketVersions',
    tour: withObjects,
    answer: { Versions: [{ Key }, { Key: 'removed' }], DeleteMarkers: [{ Key: 'removed' }] },
  },
}
