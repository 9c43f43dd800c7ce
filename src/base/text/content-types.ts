// The content types of files that are uploaded without one, by their extensions.

/** The types that matter when a browser loads an object from a public bucket. */
const CONTENT_TYPES = new Map(
  Object.entries({
    text: {
      txt: 'plain',
      html: 'html',
      htm: 'html',
      css: 'css',
      csv: 'csv',
      md: 'markdown',
      js: 'javascript',
      mjs: 'javascript',
      yaml: 'yaml',
      yml: 'yaml',
    },
    image: { png: 'png', jpg: 'jpeg', jpeg: 'jpeg', gif: 'gif', webp: 'webp', avif: 'avif', svg: 'svg+xml', ico: 'x-icon' },
    application: { json: 'json', xml: 'xml', pdf: 'pdf', zip: 'zip', gz: 'gzip', wasm: 'wasm' },
    audio: { mp3: 'mpeg', wav: 'wav' },
    video: { mp4: 'mp4', webm: 'webm' },
    font: { woff: 'woff', woff2: 'woff2' },
  }).flatMap(([kind, types]) => Object.entries(types).map(([extension, type]) => [`.${extension}`, `${kind}/${type}`])),
)

export const contentTypeOf = (name: string): string =>
  CONTENT_TYPES.get(name.slice(name.lastIndexOf('.')).toLowerCase()) ?? 'application/octet-stream'
