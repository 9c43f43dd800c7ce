// Moves a piece of work from a side's own server to a new server of the same kind, which lasts for one turn.
import { quietMachine } from '../cpu.ts'
import type { Contender, Server, Setup } from '../sides/side.ts'
import type { Work } from './work.ts'

export const onNewServer = (contenders: readonly Contender<Server>[], work: Work<Server>, setup?: Setup): Work<Server> => ({
  ...work,
  startsOwnServer: true,
  async run(side, options) {
    let server: Server | undefined
    await side.pause()
    try {
      await quietMachine()
      server = await (contenders.find(({ name }) => name === side.name) as Contender<Server>).start(setup)
      return await work.run(server, options)
    } finally {
      await server?.end()
      await side.resume()
    }
  },
})
