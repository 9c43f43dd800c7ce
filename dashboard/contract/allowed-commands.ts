// The commands that the dashboard may run, by their first words, and what each can do to the service. None accesses local files or runs
// indefinitely. The server refuses every other command, and the page takes from here which buttons it hides and which ask first.

/** How a command can stop the service. It selects the text of the confirmation. */
type Risk = 'daemon' | 'placement' | 'pool' | 'data' | 'access'

export interface CommandRule {
  /** The command belongs to fault injection, which a dashboard may lack. Commands that clear a fault do not. */
  readonly isFault?: true
  readonly risk?: Risk
}

/**
 * The first matching line applies. `*` matches any word but an option, and `/` any absolute path. Without a path, `fs rm` would remove a
 * file system.
 */
export const commandRules: Readonly<Record<string, CommandRule>> = {
  'cluster ls|start|resume|heal|add-osd|add-mds|add-rgw': {},
  'cluster add-mon': { risk: 'daemon' },
  'cluster inject * clear': {},
  'cluster kill|pause|partition|inject': { isFault: true, risk: 'daemon' },
  'osd in|unset|scrub|deep-scrub|repair': {},
  'osd out|down|reweight|set': { risk: 'placement' },
  'osd pool ls|create|mksnap|rmsnap': {},
  'osd pool application enable|get': {},
  'osd pool rm|rename|set|set-quota|application': { risk: 'pool' },
  'osd erasure-code-profile ls|get|set': {},
  'osd crush rule ls': {},
  'pg scrub|deep-scrub|repair': {},
  'pg * query': {},
  'tell * injectdataerr': { isFault: true, risk: 'data' },
  'rados list-inconsistent-obj|mksnap|rmsnap': {},
  'rados rm|rollback': { risk: 'data' },
  'rados bench 10|30': { isFault: true },
  'config dump': {},
  'config set osd osd_recovery_sleep_ms': { isFault: true },
  'config rm osd osd_recovery_sleep_ms': {},
  df: {},
  'damage ls': {},
  'disk ls': {},
  'backup status|history': {},
  'backup schedule run': {},
  'auth ls|get|get-or-create': {},
  'auth caps|rm': { risk: 'access' },
  'user ls|info|stats|create|modify|enable': {},
  'user suspend|rm': { risk: 'access' },
  'key create': {},
  'key rm': { risk: 'access' },
  'quota set|enable|disable': {},
  'bucket stats': {},
  'bucket rm': { risk: 'data' },
  'replication status|failures|retry': {},
  'replication target list': {},
  'fs mkdir|mv|ln|snap': {},
  'fs rm /': {},
  'fs rm -r /': {},
  'rbd ls|info|du|create|resize|rename|rm|clone|flatten|children|snap': {},
  'rbd pool init': {},
  'rbd namespace ls': {},
}

const patterns = Object.entries(commandRules).map(([line, rule]) => ({ rule, places: line.split(' ').map((one) => one.split('|')) }))

function fits(choice: string, word: string | undefined): boolean {
  if (word === undefined) return false
  if (choice === '*') return !word.startsWith('-')
  return choice === '/' ? word.startsWith('/') : choice === word
}

const namesLocalPath = (words: readonly string[]): boolean => words[0] === 'cluster' && words.some((word) => /^--disk(=|$)/.test(word))

/** Returns undefined for a command that the dashboard must not run. */
export function ruleOf(words: readonly string[]): CommandRule | undefined {
  if (namesLocalPath(words)) return undefined
  return patterns.find(({ places }) => places.every((choices, i) => choices.some((one) => fits(one, words[i]))))?.rule
}
