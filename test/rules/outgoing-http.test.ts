// The rule that every outgoing HTTP request gets its connection from `Routes`, which applies the variables for proxies.
import { expect, test } from 'vitest'
import { blank, files, importsOf, lines, read } from './sources/reader.ts'

const EXCEPTIONS: Readonly<Record<string, string>> = {
  'src/env/node/http/routes.ts': 'it is the tool',
  'cluster/containers/container-cluster.ts': 'it probes a gateway of its own cluster',
}
/** What a file may import from Node's HTTP modules without making requests. */
const HARMLESS = ['createServer', 'STATUS_CODES', 'RequestListener']
/** A browser applies its own proxy. */
const serverFiles = files.filter((file) => !EXCEPTIONS[file] && !/^dashboard\/(page|lab)\//.test(file))

test("only Routes uses Node's HTTP clients", () => {
  const clients = serverFiles
    .flatMap(importsOf)
    .filter(({ specifier, typeOnly }) => /^(node:)?(http|https|http2|undici)$/.test(specifier) && !typeOnly)
    .filter(({ names }) => names.some((name) => !HARMLESS.includes(name)))
  expect(lines(clients.map(({ from }) => from))).toBe('')
})

test('nothing calls the global fetch', () => {
  expect(lines(serverFiles.filter((file) => /(?<![\w#.])fetch\(/.test(blank(read(file), true))))).toBe('')
})

test.each([
  ['@opentelemetry/exporter-trace-otlp-proto', 'Routes'],
  ['@aws-sdk/credential-provider-web-identity', 'Routes'],
])('%s makes its requests with %s', (library, tool) => {
  const users = serverFiles.filter((file) => importsOf(file).some(({ specifier }) => specifier === library))
  expect(users.flatMap(importsOf).flatMap(({ names }) => names)).toContain(tool)
})
