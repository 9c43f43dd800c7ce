// The URL at which a browser reaches the dashboard of a data directory.
import { urlToHttpOptions } from 'node:url'
import { isLoopback } from '../base/mod.ts'
import { readSmallFile } from './copies/small-files.ts'
import { paths } from './layout.ts'
import { isInImage } from './server-folder.ts'

export const savedConsoleAddress = (dir: string): { host: string; port: number; url?: string; tls?: boolean } =>
  JSON.parse(readSmallFile(paths.dashboard(dir)).toString())

/** @param opened the URL at which the browser has reached S3. @returns undefined if the browser cannot reach the dashboard. */
export function consoleUrlFor(dir: string, opened: URL): string | undefined {
  const saved = savedConsoleAddress(dir)
  if (saved.url) return saved.url === opened.href ? undefined : saved.url
  if (isLoopback(saved.host) && (!isLoopback(urlToHttpOptions(opened).hostname ?? '') || isInImage(process.env))) return undefined
  return `${saved.tls ? 'https' : 'http'}://${opened.hostname}:${saved.port}/`
}
