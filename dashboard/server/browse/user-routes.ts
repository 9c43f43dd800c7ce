// The routes of the object browser that an S3 user may call, with their methods.

export const userBrowseRoutes: Readonly<Record<string, string>> = {
  'browse/buckets/endpoint': 'GET',
  'browse/buckets/all': 'GET',
  'browse/buckets/usage': 'GET',
  'browse/buckets/bucket': 'PUT DELETE',
  'browse/buckets/versioning': 'GET PUT',
  'browse/buckets/policy': 'GET PUT',
  'browse/buckets/lifecycle': 'GET PUT',
  'browse/buckets/list': 'GET',
  'browse/buckets/folder': 'DELETE',
  'browse/buckets/archive': 'GET POST',
  'browse/buckets/batch': 'POST',
  'browse/buckets/exists': 'GET',
  'browse/buckets/details': 'GET',
  'browse/buckets/content': 'GET PUT DELETE',
  'browse/buckets/upload': 'POST PUT DELETE',
  'browse/buckets/part': 'PUT',
  'browse/buckets/tags': 'PUT',
  'browse/buckets/versions': 'GET',
  'browse/buckets/restore': 'POST',
  'browse/buckets/link': 'POST',
}
