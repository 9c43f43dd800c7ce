// `sepiola server` with its defaults, started as a user starts it.
import { program } from '../../support/program.ts'
import { privateNode } from './private-node.ts'
import { type Contender, type SepiolaExtras, type Server, startedWith } from './side.ts'
import { SingleServer } from './single-server.ts'

export function sepiolaServer({ args, env }: SepiolaExtras): Contender<Server> {
  const node = privateNode()
  return {
    name: 'sepiola',
    start: () =>
      SingleServer.start('sepiola', (server) => {
        const keys = { MINIO_ROOT_USER: server.s3.accessKeyId, MINIO_ROOT_PASSWORD: server.s3.secretAccessKey }
        server.spawn(node, [program, 'server', 'data', '--address', server.address, ...args], { ...keys, ...env })
      }),
    prepare: async () => `${startedWith('sepiola server', { args, env })} It syncs the data and the name before it acknowledges a PUT.`,
  }
}
