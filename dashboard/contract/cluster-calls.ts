// Translates a `sepiola cluster` command into the equivalent `Cluster` call. Only the owning program can inject faults into inline daemons.

const faultFields: Readonly<Record<string, string>> = {
  'disk-error': 'diskError',
  'disk-full': 'diskFull',
  'disk-slow': 'diskSlowMs',
  'net-delay': 'netDelayMs',
  'net-drop': 'netDrop',
  s3: 's3',
}

const literal = (text: string): string => `'${JSON.stringify(text).slice(1, -1).replaceAll("'", "\\'")}'`

function injection([daemon = '', fault = '', value]: readonly string[]): string {
  const change = fault === 'clear' ? value && `${faultFields[value]}: undefined` : `${faultFields[fault]}: ${value ?? true}`
  return `inject(${literal(daemon)}, ${change ? `{ ...cluster.faults(${literal(daemon)}), ${change} }` : '{}'})`
}

/** Converts flags such as `--host a --rack=b` to an object literal. */
function place(flags: readonly string[]): string {
  const words = flags.flatMap((word) => /^(--\w+)=(.*)$/s.exec(word)?.slice(1) ?? word)
  const fields = words.flatMap((word, i) => (i % 2 === 0 ? `${word.slice(2)}: ${literal(words[i + 1] ?? '')}` : []))
  return fields.length > 0 ? `{ ${fields.join(', ')} }` : ''
}

function method(verb: string, args: readonly string[]): string {
  if (verb === 'inject') return injection(args)
  if (verb === 'partition') return `partition([${args.map((group) => `[${group.split(',').map(literal).join(', ')}]`).join(', ')}])`
  if (verb === 'add-osd') return `addOsd(${place(args)})`
  if (verb.startsWith('add-')) return `addServer(${literal(verb.slice('add-'.length))})`
  return `${verb === 'kill' && args.at(-1)?.endsWith('TERM') ? 'stopDaemon' : verb}(${args.slice(0, 1).map(literal)})`
}

/** Returns undefined for commands that work on any cluster, inline or not. */
export const clusterCall = ([tool, verb = '', ...args]: readonly string[]): string | undefined =>
  tool === 'cluster' && verb !== 'ls' ? `await cluster.${method(verb, args)}` : undefined
