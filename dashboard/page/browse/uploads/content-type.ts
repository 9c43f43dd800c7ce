// The content type with which a file is stored. A browser reads text without a charset in a legacy encoding, which garbles UTF-8.

/** Reads the whole file, because text in another encoding can begin with any amount of ASCII. Pure ASCII needs no label. */
async function isUtf8(file: Blob, signal: AbortSignal): Promise<boolean> {
  const reader = file
    .stream()
    .pipeThrough(new TextDecoderStream('utf-8', { fatal: true, ignoreBOM: true }), { signal })
    .getReader()
  let length = 0
  try {
    for (let chunk = await reader.read(); !chunk.done; chunk = await reader.read()) {
      // UTF-16 can be valid UTF-8 by chance.
      if (chunk.value.includes('\0')) return reader.cancel().then(() => false)
      length += chunk.value.length
    }
  } catch (error) {
    if ((error as Error).name !== 'TypeError') throw error
    return false
  }
  return length < file.size
}

export async function contentTypeOf(file: Blob, signal: AbortSignal): Promise<string> {
  const isText = /^(text\/[^;]+|application\/(json|javascript|x-sh|x-yaml|yaml|toml|sql|x-subrip))$/.test(file.type)
  return isText && (await isUtf8(file, signal)) ? `${file.type}; charset=utf-8` : file.type || 'application/octet-stream'
}
