// The content types of files that are uploaded without one, by their extensions.
import mime from 'mime'

/** Browsers and MinIO's client use this type instead of the registered one. */
const ICON = 'image/x-icon'

export function contentTypeOf(name: string): string {
  const dot = name.lastIndexOf('.')
  const extension = dot > name.lastIndexOf('/') ? name.slice(dot + 1).toLowerCase() : ''
  return extension === 'ico' ? ICON : (mime.getType(extension) ?? 'application/octet-stream')
}
