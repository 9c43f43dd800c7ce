// Links to laboratory runs: the query string after `#/lab?`. This file checks only the syntax; the machine checks names and limits.
//
//   seed=7&mons=3&osds=4&pgs=4&size=3    a cluster           &do=[[812,"kill","osd.1"]]   its actions
//   seed=1&lesson=write                  a lesson            &step=900                    the initial step
//   seed=7&workload=rbd&plain=1          `npm run sim`, with its command-line flags
import { defaultShape, type LabAction, type LabOrigin, LabRefusal, type LabRun, lessonIds, type TakenAction } from './types.ts'

/** The fields of each action, in their order in a link. */
const fieldsOf: Readonly<Record<LabAction['kind'], readonly string[]>> = {
  write: ['client', 'object', 'value'],
  read: ['client', 'object'],
  kill: ['daemon'],
  start: ['daemon'],
  pause: ['daemon'],
  resume: ['daemon'],
  out: ['daemon'],
  in: ['daemon'],
  partition: ['groups'],
  heal: [],
  'add-osd': [],
  split: [],
}

export function queryOf({ origin, actions, step }: LabRun): string {
  const rows = actions.map(({ step, action }) => [step, action.kind, ...fieldsOf[action.kind].map((field) => Reflect.get(action, field))])
  const all = { ...parametersOf(origin), seed: origin.seed, do: rows.length > 0 && JSON.stringify(rows), step }
  const query = new URLSearchParams()
  for (const [name, value] of Object.entries(all)) if (value !== undefined && value !== false) query.set(name, String(value))
  return query.toString()
}

function parametersOf(origin: LabOrigin): object {
  if (origin.kind === 'lesson') return { lesson: origin.lesson }
  if (origin.kind === 'cluster') return { mons: origin.mons, osds: origin.osds, pgs: origin.pgs, size: origin.size }
  const { workload, snapshots, plain, pgNum } = origin
  return { workload, 'no-snapshots': snapshots === false && 1, plain: plain && 1, 'pg-num': pgNum && 1 }
}

/** Parses a query string. Returns undefined if it does not specify a run. @throws LabRefusal */
export function runOf(text: string): LabRun | undefined {
  const query = new URLSearchParams(text)
  if (!['seed', 'lesson', 'workload'].some((name) => query.has(name))) return undefined
  const step = numberOf(query, 'step')
  return { origin: originOf(query), actions: actionsOf(query.get('do') ?? '[]'), ...(step === undefined ? {} : { step }) }
}

const damaged = (name: string): LabRefusal => new LabRefusal(`The link has an invalid "${name}" parameter.`, `链接中的“${name}”无效。`)

function numberOf(query: URLSearchParams, name: string): number | undefined {
  const text = query.get(name)
  if (text === null) return undefined
  if (!/^\d+$/.test(text) || !Number.isSafeInteger(Number(text))) throw damaged(name)
  return Number(text)
}

function originOf(query: URLSearchParams): LabOrigin {
  const seed = numberOf(query, 'seed') ?? 1
  const workload = query.get('workload')
  if (workload !== null) {
    return {
      kind: 'sim',
      seed,
      workload,
      ...(query.has('no-snapshots') ? { snapshots: false } : {}),
      ...(query.has('plain') ? { plain: true } : {}),
      ...(query.has('pg-num') ? { pgNum: true } : {}),
    }
  }
  if (query.has('lesson')) {
    const lesson = lessonIds.find((id) => id === query.get('lesson'))
    if (!lesson) throw damaged('lesson')
    return { kind: 'lesson', seed, lesson }
  }
  const count = (name: keyof typeof defaultShape): number => numberOf(query, name) ?? defaultShape[name]
  return { kind: 'cluster', seed, mons: count('mons'), osds: count('osds'), pgs: count('pgs'), size: count('size') }
}

const isText = (value: unknown): boolean => typeof value === 'string'
const areGroups = (value: unknown): boolean => Array.isArray(value) && value.every((group) => Array.isArray(group) && group.every(isText))

function actionsOf(text: string): TakenAction[] {
  let rows: unknown
  try {
    rows = JSON.parse(text)
  } catch (error) {
    if ((error as Error).name !== 'SyntaxError') throw error
    throw damaged('do')
  }
  if (!Array.isArray(rows) || !rows.every(Array.isArray)) throw damaged('do')
  return rows.map(([step, kind, ...values]) => {
    const fields = isText(kind) && Object.hasOwn(fieldsOf, kind) ? fieldsOf[kind as LabAction['kind']] : undefined
    const areValid = values.every(kind === 'partition' ? areGroups : isText)
    if (!Number.isSafeInteger(step) || fields?.length !== values.length || !areValid) throw damaged('do')
    return { step, action: { kind, ...Object.fromEntries(fields.map((field, i) => [field, values[i]])) } as LabAction }
  })
}
