// `sepiola crushtool ...`: compiles, decompiles and tests CRUSH maps, with the options and output format of Ceph's crushtool.

import { textOf, utf8 } from '../base/mod.ts'
import {
  type CrushMap,
  compileCrushMap,
  decodeCrushMap,
  decompileCrushMap,
  encodeCrushMap,
  isBadMapping,
  looksLikeCrushMap,
  MAX_RESULT,
  mappingLine,
  mappings,
  StatisticsCollector,
  type TestOptions,
} from '../crush/mod.ts'
import { command, type FlagValues, HIDDEN_SWITCH, inGroup, joinValues } from './common/declaration.ts'
import { wholeNumber } from './common/globals.ts'
import { type CliIo, UsageError } from './common/io.ts'

type Io = Pick<CliIo, 'out' | 'err' | 'readFile' | 'writeFile'> & { readonly signal?: AbortSignal }

interface Request {
  compile: string | undefined
  decompile: string | undefined
  input: string | undefined
  output: string | undefined
  test: boolean
  readonly show: Set<string>
  rule: number | undefined
  minRep: number | undefined
  maxRep: number | undefined
  minX: number
  maxX: number
  readonly weights: Map<number, number>
}

const TEST_FLAGS = inGroup('Options for --test', {
  'show-mappings': { help: 'print the OSDs that each input maps to' },
  'show-bad-mappings': { help: 'print the inputs that map to too few OSDs' },
  'show-statistics': { help: 'print how many inputs map to each number of OSDs' },
  'show-utilization': { help: 'print how many inputs map to each OSD' },
  'show-utilization-all': HIDDEN_SWITCH,
  rule: { value: 'R', help: 'test only the rule with this ID (default: all rules)' },
  'num-rep': { value: 'N', help: 'the number of replicas' },
  'min-rep': { value: 'N', help: 'the start of a range of replica counts' },
  'max-rep': { value: 'N', help: 'the end of that range' },
  'min-x': { value: 'A', help: 'the first input value (default: 0)' },
  'max-x': { value: 'B', help: 'the last input value (default: 1023)' },
  x: { value: 'X', help: 'a single input value' },
  weight: { value: 'OSD W', isRepeatable: true, help: 'override the weight of an OSD, from 0 (out) to 1 (in); can be repeated' },
})
const FLAGS = {
  compile: { short: 'c', value: 'TEXT', help: "compile a map from Ceph's text format" },
  decompile: { short: 'd', value: 'BIN', help: 'decompile a binary map' },
  infn: { short: 'i', value: 'MAP', help: 'read a map in the text or binary format' },
  outfn: { short: 'o', value: 'FILE', help: 'write the resulting map to this file' },
  test: { help: 'map a range of input values with the rules of the map' },
  ...TEST_FLAGS,
} as const

const ID_MAX = 0x7fffffff
/** The approximate size of each write to standard output. */
const PIECE_CHARS = 1 << 16

export const crushtool = command({
  name: 'crushtool',
  summary: "Compiles, decompiles and tests CRUSH maps, like Ceph's crushtool. A file name of - means standard input or output.",
  description: 'It requires exactly one of -c, -d and -i.',
  flags: FLAGS,
  prepare: withPlainFlags,
  async run({ flags, usage, io }) {
    const request = requestOf(flags)
    const { compile, decompile, input, output } = request
    if ([compile, decompile, input].filter((path) => path !== undefined).length !== 1)
      throw new UsageError(`crushtool requires exactly one of -c (--compile), -d (--decompile) and -i (--infn); usage: ${usage}`)
    if (compile !== undefined) {
      const map = compileCrushMap(textOf(await io.readFile(compile)))
      if (output === undefined) io.out("crushtool successfully built or modified map.  Use '-o <file>' to write it out.\n")
      else await io.writeFile(output, encodeCrushMap(map))
      if (!request.test) return 0
      return test(map, request, io)
    }
    const map = await load(io, (decompile ?? input) as string)
    if (decompile !== undefined) {
      const text = decompileCrushMap(map)
      if (output === undefined) io.out(text)
      else await io.writeFile(output, utf8(text))
      return 0
    }
    if (output !== undefined) await io.writeFile(output, encodeCrushMap(map))
    if (request.test) return test(map, request, io)
    if (output === undefined) throw new UsageError(`crushtool -i requires --test or -o; usage: ${usage}`)
    return 0
  },
})

async function load(io: Io, path: string): Promise<CrushMap> {
  const bytes = await io.readFile(path)
  return looksLikeCrushMap(bytes) ? decodeCrushMap(bytes) : compileCrushMap(textOf(bytes))
}

/** Gives each flag one value. A flag that sets both ends of a range becomes two flags, so that a later flag overrides an earlier one. */
function withPlainFlags(argv: readonly string[]): string[] {
  const words = joinValues(FLAGS, argv)
  return words.flatMap((word, at) => {
    if (words[at - 1]?.startsWith('--weight=')) return `--weight=${word}`
    const end = word.startsWith('--num-rep=') ? 'rep' : word.startsWith('--x=') ? 'x' : undefined
    const value = word.slice(word.indexOf('='))
    return end === undefined ? word : [`--min-${end}${value}`, `--max-${end}${value}`]
  })
}

/** @param words pairs of an OSD and its weight. */
function weightsOf(words: readonly string[] = []): Map<number, number> {
  const weights = new Map<number, number>()
  for (let at = 0; at < words.length; at += 2) {
    const word = words[at + 1] ?? ''
    if (word === '' || !Number.isFinite(Number(word)))
      throw new UsageError(`invalid weight '${word}' for --weight: expected an OSD ID followed by a number`)
    weights.set(wholeNumber('--weight', words[at], 0, 0, ID_MAX), Number(word))
  }
  return weights
}

function requestOf(flags: FlagValues<typeof FLAGS>): Request {
  const whole = (name: 'rule' | `${'min' | 'max'}-${'rep' | 'x'}`, max: number): number | undefined =>
    flags[name] === undefined ? undefined : wholeNumber(`--${name}`, flags[name], 0, 0, max)
  const request: Request = {
    compile: flags.compile,
    decompile: flags.decompile,
    input: flags.infn,
    output: flags.outfn,
    test: flags.test === true,
    show: new Set(Object.keys(flags).flatMap((name) => (name.startsWith('show-') ? name.slice('show-'.length) : []))),
    rule: whole('rule', 255),
    minRep: whole('min-rep', MAX_RESULT),
    maxRep: whole('max-rep', MAX_RESULT),
    minX: whole('min-x', ID_MAX) ?? 0,
    maxX: whole('max-x', ID_MAX) ?? 1023,
    weights: weightsOf(flags.weight),
  }
  if (request.maxX < request.minX) throw new UsageError(`--max-x ${request.maxX} must not be less than --min-x ${request.minX}`)
  if ((request.minRep ?? 1) < 1 || (request.maxRep ?? MAX_RESULT) < (request.minRep ?? 1))
    throw new UsageError('invalid replica count: --num-rep and --min-rep must be at least 1, and --max-rep must be at least --min-rep')
  return request
}

function test(map: CrushMap, request: Request, io: Io): number {
  const rules = request.rule === undefined ? [...map.rules.keys()].filter((id) => map.rules[id]) : [request.rule]
  for (const rule of rules) {
    const minRep = request.minRep ?? map.rules[rule]?.minSize ?? 1
    const maxRep = request.maxRep ?? map.rules[rule]?.maxSize ?? minRep
    if (request.show.has('statistics')) {
      io.out(`rule ${rule} (${map.ruleNames.get(rule) ?? ''}), x = ${request.minX}..${request.maxX}, numrep = ${minRep}..${maxRep}\n`)
    }
    for (let numRep = minRep; numRep <= maxRep; numRep++) testRule(map, rule, numRep, request, io)
  }
  return 0
}

function testRule(map: CrushMap, rule: number, numRep: number, { show, minX, maxX, weights }: Request, io: Io): void {
  const options: TestOptions = { map, rule, numRep, minX, maxX, weights }
  const statistics = new StatisticsCollector(options)
  let piece = ''
  const print = (line: string): void => {
    piece += `${line}\n`
    if (piece.length < PIECE_CHARS) return
    io.out(piece)
    piece = ''
  }
  for (const mapping of mappings(options)) {
    if (io.signal?.aborted) break
    if (show.has('mappings')) print(mappingLine(rule, mapping))
    if (show.has('bad-mappings') && isBadMapping(mapping.osds, numRep)) {
      print(`bad mapping rule ${rule} x ${mapping.x} num_rep ${numRep} result [${mapping.osds.join(',')}]`)
    }
    statistics.add(mapping)
  }
  const { bySize, stored, expected } = statistics.finish()
  if (show.has('statistics')) {
    const name = map.ruleNames.get(rule) ?? ''
    for (const [size, count] of bySize)
      print(`rule ${rule} (${name}) num_rep ${numRep} result size == ${size}:\t${count}/${maxX - minX + 1}`)
  }
  const all = show.has('utilization-all')
  if (show.has('utilization') || all) {
    stored.forEach((count, device) => {
      const share = expected[device] as number
      if (!show.has('statistics')) print(`  device ${device}:\t${count}`)
      else if (all || (share > 0 && count > 0))
        print(`  device ${device}:\t\t stored : ${count}\t expected : ${Number(share.toPrecision(6))}`)
    })
  }
  if (piece !== '') io.out(piece)
}
