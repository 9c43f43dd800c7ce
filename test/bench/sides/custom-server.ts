// Any S3 server, started by a shell command that the user gives.
import { mkdirSync } from 'node:fs'
import { join } from 'node:path'
import type { Contender, Server, SideName } from './side.ts'
import { SingleServer } from './single-server.ts'

export function customServer(name: SideName, command: string): Contender<Server> {
  return {
    name,
    start: (setup) =>
      SingleServer.start(
        name,
        (server) => {
          const { endpoint, accessKeyId, secretAccessKey } = server.s3
          const env = { PORT: new URL(endpoint).port, DIR: join(server.dir, 'data'), ACCESS_KEY: accessKeyId, SECRET_KEY: secretAccessKey }
          mkdirSync(env.DIR)
          server.spawn('sh', ['-c', command], env)
        },
        setup,
      ),
    prepare: async () => `${name} was started with '${command}'.`,
  }
}
