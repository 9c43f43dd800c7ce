// Completes the `sepiola` commands that a message quotes. Daemons write their messages without knowing how the reader reaches the cluster.

/** These commands take their folder as an argument. */
const NAMES_ITS_FOLDER = /^(?:server |salvage |[^'”]*--dir\b)/

/**
 * Inserts flags into each quoted command that names no folder. They come first, so that the end of the command need not be found.
 * @param flagsFor receives the text after the program's name, and returns quoted words.
 */
export function withFlags(message: string, flagsFor: (command: string) => string): string {
  const [start = '', ...quoted] = message.split(/(?<=['“])sepiola /)
  return [start, ...quoted.map((rest) => (NAMES_ITS_FOLDER.test(rest) ? rest : `${flagsFor(rest)} ${rest}`))].join('sepiola ')
}

/** The words with which the commands in messages begin. A quoted name such as 'sepiola notes.txt' is not a command. */
const FIRST_WORDS: ReadonlySet<string> = new Set(
  `--conf --dir --help --mon -w COMMAND activity auth backup balancer bucket caps cephx cluster completion config config-key crushtool damage
  dashboard df disk doctor down fs grpc health help join key lc leave locate log machine mds mgr migrate mon notification object objectstore
  oidc-provider osd pg ping quota rados radosgw-admin ratelimit rbd replication report rgw role salvage seal server service setup status tell
  test thrash topic trace up upgrade user zone zonegroup`.split(/\s+/),
)

/** Puts `npx` before each quoted command. */
export const withNpx = (message: string): string =>
  message.replace(/'sepiola ([\w-]+)(?=[ '])/g, (quoted, word: string) => (FIRST_WORDS.has(word) ? `'npx sepiola ${word}` : quoted))
