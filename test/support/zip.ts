// Reads ZIP archives with independent programs: Info-ZIP's unzip, Python's zipfile, and Java's jar, which reads a stream.
import { execFile, spawnSync } from 'node:child_process'
import { writeSync } from 'node:fs'
import { mkdtemp, open, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { pipeline } from 'node:stream/promises'
import { promisify } from 'node:util'
import { unless } from '../../src/base/mod.ts'

export const hasZipReaders = !spawnSync('unzip', ['-v']).error && !spawnSync('python3', ['-V']).error
export const hasJar = !spawnSync('jar', ['--version']).error
/** A piece whose parts become holes in the saved file. */
export const ZEROS = Buffer.alloc(1 << 20)

const LIST = `
import hashlib, json, sys, zipfile
archive = zipfile.ZipFile(sys.argv[1])
def content(entry):
    with archive.open(entry) as file:
        return file.read().decode() if entry.file_size < 1000 else hashlib.file_digest(file, 'md5').hexdigest()
print(json.dumps({entry.filename: content(entry) for entry in archive.infolist()}))`

/** Returns the text of each small entry and the MD5 of each other entry, by name. Rejects if either program finds a fault. */
export async function unzipped(archive: AsyncIterable<Uint8Array>): Promise<Record<string, string>> {
  const folder = await mkdtemp(join(tmpdir(), 'sepiola-zip-'))
  const path = join(folder, 'archive.zip')
  try {
    await using file = await open(path, 'w')
    let at = 0
    for await (const piece of archive) {
      if (piece.buffer !== ZEROS.buffer) writeSync(file.fd, piece, 0, piece.length, at)
      at += piece.length
    }
    await promisify(execFile)('unzip', ['-tq', path])
    return JSON.parse((await promisify(execFile)('python3', ['-c', LIST, path], { maxBuffer: 64 << 20 })).stdout)
  } finally {
    await rm(folder, { recursive: true })
  }
}

/** Returns the names that `jar t` lists from its standard input. It checks each entry's size and checksum. */
export async function listedByJar(archive: AsyncIterable<Uint8Array>): Promise<string[]> {
  const listing = promisify(execFile)('jar', ['-J-Dfile.encoding=UTF-8', '-J-Dstdout.encoding=UTF-8', 't'], { maxBuffer: 64 << 20 })
  // jar may end before it has read the central directory.
  const [{ stdout }] = await Promise.all([listing, unless(pipeline(archive, listing.child.stdin!), 'EPIPE', 'ERR_STREAM_PREMATURE_CLOSE')])
  return stdout.split(/\r?\n/).slice(0, -1)
}
