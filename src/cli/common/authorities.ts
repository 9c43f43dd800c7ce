// The folder CAs of MinIO's server and client, whose certificates are trusted in addition to Node's.
import { X509Certificate } from 'node:crypto'
import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { trustCertificates } from '../../env/node/mod.ts'

const PEM_START = '-----BEGIN CERTIFICATE-----'
const PEM_END = '-----END CERTIFICATE-----'

/** Returns the certificates in a PEM file, and none for a folder. @throws Error. */
function certificatesIn(path: string): string[] {
  if (!statSync(path).isFile()) return []
  const [, ...blocks] = readFileSync(path, 'utf8').split(PEM_START)
  if (blocks.length === 0) throw new Error('it contains no certificate in PEM format')
  return blocks.map((block) => new X509Certificate(`${PEM_START}${block.split(PEM_END)[0]}${PEM_END}`).toString())
}

/**
 * Makes this thread trust the certificates in a folder. An unusable file causes a warning, and does not affect the others.
 * @returns the certificates, for other threads.
 */
export function trustAuthorities(folder: string, warn: (message: string) => void): string[] {
  if (!existsSync(folder)) return []
  try {
    const names = readdirSync(folder).filter((name) => !name.startsWith('.'))
    const found = names.flatMap((name) => {
      try {
        return certificatesIn(join(folder, name))
      } catch (error) {
        warn(`cannot trust ${join(folder, name)} (${(error as Error).message}): correct or remove the file`)
        return []
      }
    })
    trustCertificates(found)
    return found
  } catch (error) {
    warn(`cannot trust the certificates in ${folder} (${(error as Error).message}): name them in NODE_EXTRA_CA_CERTS instead`)
    return []
  }
}
