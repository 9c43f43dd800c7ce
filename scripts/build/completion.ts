// Computes the table of shell completion during the build. Otherwise every start of a shell would load the code of all commands.
import type { Plugin } from 'rolldown'

export const completionTable: Plugin = {
  name: 'completion-table',
  load: {
    filter: { id: /[\\/]completion[\\/]table\.ts$/ },
    async handler() {
      // The commands import the generated codecs, which may not exist when this file is loaded.
      const { commandTable } = await import('../../src/cli/completion/table.ts')
      const { loadAll } = await import('../../src/cli/top-level.ts')
      return `export const commandTable = async () => ${JSON.stringify(await commandTable(loadAll))}`
    },
  },
}
