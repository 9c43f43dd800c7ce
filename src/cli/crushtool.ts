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
import { type CliIo, UsageError } from './common/io.ts'

const crushtoolUsage = `usage: sepiola crushtool -c TEXT [-o BIN]
       sepiola crushtool -d BIN [-o TEXT]
       sepiola crushtool -i MAP --test [OPTIONS]`
export const crushtoolHelp = `${crushtoolUsage}

Compiles, decompiles and tests CRUSH maps, like Ceph's crushtool. A file name of - means standard input or output.

  -c TEXT                compile a map from Ceph's text format
  -d BIN                 decompile a binary map
  -i MAP                 read a map in the text or binary format
  -o FILE                write the resulting map to this file
  --test                 map a range of input values with the rules of the map

Options for --test:
  --show-mappings        print the OSDs that each input maps to
  --show-bad-mappings    print the inputs that map to too few OSDs
  --show-statistics      print how many inputs map to each number of OSDs
  --show-utilization     print how many inputs map to each OSD
  --rule R               test only the rule with this ID (default: all rules)
  --num-rep N            the number of replicas
  --min-rep N --max-rep N
                         a range of replica counts
  --min-x A --max-x B    the range of input values (default: 0 to 1023)
  --x X                  a single input value
  --weight OSD W         override the weight of an OSD, from 0 (out) to 1 (in); can be repeated`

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

const shows = new Set(['--show-mappings', '--show-bad-mappings', '--show-statistics', '--show-utilization', '--show-utilization-all'])
/** The approximate size of each write to standard output. */
const PIECE_CHARS = 1 << 16

/** @returns the exit code. @throws UsageError, CrushError. */
export async function runCrushtool(argv: readonly string[], io: Io): Promise<number> {
  const request = parse(argv)
  const { compile, decompile, input, output } = request
  if ([compile, decompile, input].filter((path) => path !== undefined).length !== 1)
    throw new UsageError(`crushtool requires exactly one of -c, -d and -i\n${crushtoolUsage}`)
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
  if (output === undefined) throw new UsageError(`crushtool -i requires --test or -o\n${crushtoolUsage}`)
  return 0
}

async function load(io: Io, path: string): Promise<CrushMap> {
  const bytes = await io.readFile(path)
  return looksLikeCrushMap(bytes) ? decodeCrushMap(bytes) : compileCrushMap(textOf(bytes))
}

function parse(argv: readonly string[]): Request {
  const request: Request = {
    compile: undefined,
    decompile: undefined,
    input: undefined,
    output: undefined,
    test: false,
    show: new Set(),
    rule: undefined,
    minRep: undefined,
    maxRep: undefined,
    minX: 0,
    maxX: 1023,
    weights: new Map(),
  }
  const words = argv.flatMap((word) =>
    /^--[a-z-]+=/.test(word) ? [word.slice(0, word.indexOf('=')), word.slice(word.indexOf('=') + 1)] : [word],
  )
  let at = 0
  const value = (flag: string): string => {
    const word = words[at++]
    if (word === undefined) throw new UsageError(`${flag} requires a value\n${crushtoolUsage}`)
    return word
  }
  const whole = (flag: string, max: number): number => {
    const word = value(flag)
    if (!/^\d+$/.test(word) || Number(word) > max)
      throw new UsageError(`invalid value '${word}' for ${flag}: expected an integer from 0 to ${max}`)
    return Number(word)
  }
  while (at < words.length) {
    const flag = words[at++] as string
    if (flag === '-c' || flag === '--compile') request.compile = value(flag)
    else if (flag === '-d' || flag === '--decompile') request.decompile = value(flag)
    else if (flag === '-i' || flag === '--infn') request.input = value(flag)
    else if (flag === '-o' || flag === '--outfn') request.output = value(flag)
    else if (flag === '--test') request.test = true
    else if (shows.has(flag)) request.show.add(flag.slice('--show-'.length))
    else if (flag === '--rule') request.rule = whole(flag, 255)
    else if (flag === '--num-rep') request.minRep = request.maxRep = whole(flag, MAX_RESULT)
    else if (flag === '--min-rep') request.minRep = whole(flag, MAX_RESULT)
    else if (flag === '--max-rep') request.maxRep = whole(flag, MAX_RESULT)
    else if (flag === '--x') request.minX = request.maxX = whole(flag, 0x7fffffff)
    else if (flag === '--min-x') request.minX = whole(flag, 0x7fffffff)
    else if (flag === '--max-x') request.maxX = whole(flag, 0x7fffffff)
    else if (flag === '--weight') {
      const osd = whole(flag, 0x7fffffff)
      const word = value(flag)
      const weight = Number(word)
      if (word === '' || !Number.isFinite(weight))
        throw new UsageError(`invalid weight '${word}' for --weight: expected an OSD ID followed by a number`)
      request.weights.set(osd, weight)
    } else throw new UsageError(`unknown option '${flag}'; 'sepiola help crushtool' lists the options\n${crushtoolUsage}`)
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
