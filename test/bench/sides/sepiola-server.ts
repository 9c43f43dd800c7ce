// `sepiola server` with its defaults, started as a user starts it. A release without that command runs its smallest cluster instead.
import { run } from '../../support/program.ts'
import { type Build, startedWith } from './builds.ts'
import { privateNode } from './private-node.ts'
import { sepiolaCluster } from './sepiola-cluster.ts'
import type { Contender, Server } from './side.ts'
import { SingleServer } from './single-server.ts'

function oneOsd(release: Build): Contender<Server> {
  const build = { ...release, args: ['--mons', '1', '--osds', '1', '--size', '1', '--mds', '0'] }
  return { ...sepiolaCluster(build), prepare: async () => startedWith('sepiola up --no-dashboard', build) }
}

export async function sepiolaServer(build: Build): Promise<Contender<Server>> {
  const { name, program, args, env } = build
  if ((await run(process.execPath, [program, 'server', '--help'])).stderr.includes("no command 'server'")) return oneOsd(build)
  const node = privateNode()
  return {
    name,
    start: (setup) =>
      SingleServer.start(
        name,
        (server) => {
          const keys = { MINIO_ROOT_USER: server.s3.accessKeyId, MINIO_ROOT_PASSWORD: server.s3.secretAccessKey }
          server.spawn(
            node,
            [...(setup?.logsCollections ? ['--trace-gc'] : []), program, 'server', 'data', '--address', server.address, ...args],
            { ...keys, ...env },
          )
        },
        setup,
      ),
    prepare: async () => `${startedWith('sepiola server', build)} It syncs the data and the name before it acknowledges a PUT.`,
  }
}
