// Where a browser that opens the S3 endpoint is sent.
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { consoleUrlFor } from '../../../src/datadir/console-url.ts'
import { paths } from '../../../src/datadir/layout.ts'

test.each([
  [{ host: '127.0.0.1' }, 'http://localhost:9000/', 'http://localhost:9001/'],
  [{ host: '::1' }, 'http://[::1]:9000/', 'http://[::1]:9001/'],
  [{ host: '127.0.0.1' }, 'http://nas.test:9000/', undefined],
  [{ host: '::1' }, 'http://[2001:db8::1]:9000/', undefined],
  [{ host: '0.0.0.0', tls: true }, 'https://nas.test:9000/', 'https://nas.test:9001/'],
  [{ host: '127.0.0.1', url: 'https://console.test/' }, 'https://s3.test/', 'https://console.test/'],
  [{ host: '127.0.0.1', url: 'https://s3.test/' }, 'https://s3.test/', undefined],
])('with the console at %j, a browser at %s is sent to %s', (address, opened, expected) => {
  const dir = mkdtempSync(join(tmpdir(), 'sepiola-console-url-'))
  onTestFinished(() => rmSync(dir, { recursive: true }))
  writeFileSync(paths.dashboard(dir), JSON.stringify({ port: 9001, origins: [], password: 'secret', ...address }))
  expect(consoleUrlFor(dir, new URL(opened))).toBe(expected)
})
