// `sepiola setup check` and `sepiola setup schema`: commands for the author of a setup file.
import { command } from '../common/declaration.ts'
import { findWithOwnFlags, tool } from '../common/tool.ts'

export const setupTool = tool(
  {
    name: 'setup',
    isSmall: true,
    commands: [
      command({
        prefix: 'sepiola setup',
        name: 'check',
        summary: 'Checks a setup file, and lists what the next start would change. It changes nothing.',
        description: `The server may be running or stopped. If the folder has no store, the file is compared with an empty store.
The command needs the variables that the file refers to. It never prints a secret.`,
        arguments: { '[FILE]': 'the setup file (default: $SEPIOLA_SETUP_FILE, or the file of the latest start)' },
        flags: {
          dir: { value: 'DIR', isGlobal: true, help: "the server's folder or a data directory (default: $SEPIOLA_DIR, or ./sepiola-data)" },
          format: { value: 'json', isGlobal: true, help: 'print the changes, problems and warnings as JSON' },
        },
        notes: ['The exit code is 1 if the file is invalid or conflicts with the store. Changes and warnings leave it at 0.'],
        run: async (call) => (await import('./check.ts')).checkSetup(call.args[0], call),
      }),
      command({
        prefix: 'sepiola setup',
        name: 'schema',
        summary: 'Prints the JSON Schema of a setup file, which gives editors completion.',
        async run({ io }) {
          io.out((await import('../../rgw/gateway/setup/format.ts')).setupSchema())
          return 0
        },
      }),
    ],
  },
  findWithOwnFlags,
)
