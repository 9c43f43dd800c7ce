// The laboratory's requests and frames: what the page and the simulator in its worker say to each other. All of it survives structuredClone.
//
// A run is a line of numbered steps. A step is a moment at which something can be seen: a message leaves or arrives, a PG changes its phase,
// somebody acts, or a tenth of a second has passed. The origin and the actions decide every step, so they are all that a link holds
// (link.ts). A request moves along that line, and is answered with the frame of the step at which it ends.

/** A text in both languages of the page. Plain text, never markup. */
export interface LocalizedText {
  readonly en: string
  readonly zh: string
}

// --- runs ---

/** A cluster with one replicated pool. Each OSD is a host of its own; `size` is at most `osds`. */
export interface LabShape {
  readonly mons: number
  readonly osds: number
  readonly pgs: number
  readonly size: number
}
export const defaultShape: LabShape = { mons: 3, osds: 4, pgs: 4, size: 3 }
/** The most of each, also after OSDs were added or PGs split. The least is 1. `text`: characters of an object's name or value. */
export const labLimits = { mons: 5, osds: 10, pgs: 32, size: 5, actions: 500, text: 64 } as const
/** The clients of every run in which one may act. A third, `client.admin`, gives the commands. */
export const labClients = ['client.alice', 'client.bob'] as const

export const lessonIds = ['write', 'lost-osd', 'stale-primary', 'election', 'backfill', 'split', 'quorum'] as const
export type LessonId = (typeof lessonIds)[number]

export type LabOrigin =
  | ({ readonly kind: 'cluster'; readonly seed: number } & LabShape)
  | { readonly kind: 'lesson'; readonly seed: number; readonly lesson: LessonId }
  /** A run of `npm run sim`, with the fields of its Job. It brings its own clients and faults, and takes no actions. */
  | {
      readonly kind: 'sim'
      readonly seed: number
      readonly workload: string
      readonly snapshots?: boolean
      readonly plain?: boolean
      readonly pgNum?: boolean
    }

/** Daemons and clients go by their names: `mon.a`, `osd.2`, `client.alice`. */
export type LabAction =
  | { readonly kind: 'write'; readonly client: string; readonly object: string; readonly value: string }
  | { readonly kind: 'read'; readonly client: string; readonly object: string }
  /** `out` and `in` are for OSDs. Like `split` they are commands, which wait for a quorum and show among the operations. */
  | { readonly kind: 'kill' | 'start' | 'pause' | 'resume' | 'out' | 'in'; readonly daemon: string }
  /** Only members of one group reach each other. Whoever is in no group reaches everybody. Replaces the partition before it. */
  | { readonly kind: 'partition'; readonly groups: readonly (readonly string[])[] }
  /** `heal` ends the partition, and starts nobody. `split` doubles the pool's PGs. */
  | { readonly kind: 'heal' | 'add-osd' | 'split' }

/** An action that was taken at `step`. The step after it shows the action. */
export interface TakenAction {
  readonly step: number
  readonly action: LabAction
}
export interface LabRun {
  readonly origin: LabOrigin
  /** In order. Of a lesson: none until somebody takes over, and then only theirs. */
  readonly actions: readonly TakenAction[]
  /** Where it opens. Default: a cluster once it is healthy, a lesson at its first chapter, a run of `npm run sim` as its daemons start. */
  readonly step?: number
}

// --- requests ---

/**
 * How far a move goes. `message`: to the next step at which a shown message leaves, arrives or is lost, or an event happens. `change`: to the
 * next event. `{ ms }`: by so much virtual time, and at least one step. Where nothing happens, the first two give up after QUIET_MS.
 */
export type Stride = 'message' | 'change' | { readonly ms: number }
export const QUIET_MS = 30_000

export type LabRequest =
  | { readonly kind: 'open'; readonly run: LabRun }
  /** `limit`: a step that the move does not pass. Playing a chapter is `forward` again and again, with the chapter's step as the limit. */
  | { readonly kind: 'forward' | 'back'; readonly by: Stride; readonly limit?: number }
  | { readonly kind: 'seek'; readonly step: number }
  /** A run of `npm run sim` goes on to its verdict, any other to `lastStep`. */
  | { readonly kind: 'finish' }
  /** Acts at the present step. What came after that step is dropped, the rest of a lesson too: open the lesson again to return to it. */
  | { readonly kind: 'act'; readonly action: LabAction }
  /** Whether routine messages (heartbeats, leases, statistics, handshakes) are in frames, and stop a move. At first they are not. */
  | { readonly kind: 'show'; readonly routine: boolean }
  /** Frames carry this message as `inspected` from now on. Without one they carry none. */
  | { readonly kind: 'inspect'; readonly message?: number }

export interface LabProgress {
  readonly step: number
  readonly timeMs: number
}

/** The simulator, as `new LabMachine(onProgress?: (progress: LabProgress) => void)` of dashboard/lab/machine/mod.ts makes it. */
export interface Laboratory {
  /** Requests are served in order. One that cannot be served changes nothing, and rejects with a LabRefusal. */
  handle(request: LabRequest): Promise<LabFrame>
  /** The move under way ends where it is, and is answered with that frame. */
  interrupt(): void
  /** Lets go of the run. */
  close(): Promise<void>
}
/** A request or link that is refused. A clone of an error loses `words`: send them by themselves. */
export class LabRefusal extends Error {
  readonly words: LocalizedText
  constructor(en: string, zh: string) {
    super(en)
    this.words = { en, zh }
  }
}

// --- frames ---

export interface LabFrame {
  /** With the present step: `queryOf(run)` is the link to this very frame. */
  readonly run: LabRun
  readonly step: number
  /** Virtual time, as every time in a frame. */
  readonly timeMs: number
  /** The cluster boots before this step: one may look there, and not act. */
  readonly readyStep: number
  /** The furthest step so far. */
  readonly lastStep: number
  readonly mayAct: boolean
  readonly showsRoutine: boolean
  /** Monitors, OSDs, metadata servers, then the clients that live. */
  readonly nodes: readonly LabNode[]
  /** The monitor that leads by the newest election. */
  readonly leader: string | undefined
  /** Of the newest OSDMap that anybody has had. Pools, `up`, `in` and the members of PGs are by that map. */
  readonly epoch: number
  readonly pools: readonly LabPool[]
  readonly pgs: readonly LabPg[]
  /** Directions in which nothing passes. */
  readonly cuts: readonly (readonly [from: string, to: string])[]
  /** The groups of the `partition` action in force. Faults of `npm run sim` show in `cuts` alone. */
  readonly partition: readonly (readonly string[])[]
  /** Oldest first, as all three lists: the 100 that last left, arrived or were lost, and up to 100 more that are still on their way. */
  readonly messages: readonly LabMessage[]
  /** The last 100. */
  readonly events: readonly LabEvent[]
  /** The last 50. */
  readonly operations: readonly LabOperation[]
  readonly inspected: LabMessageDetail | undefined
  readonly lesson: LabLesson | undefined
  /** Once a run of `npm run sim` has come to its end, which is `lastStep`. */
  readonly verdict: LabVerdict | undefined
}

export interface LabNode {
  readonly name: string
  readonly kind: 'mon' | 'osd' | 'mds' | 'client'
  readonly process: 'running' | 'paused' | 'dead'
  /** In its own belief and Ceph's words: `leader`, `peon`, `electing`, `probing`; `booting`, `active`; `up:active`. Empty if dead, or a client. */
  readonly state: string
  /** Of the OSDMap that it has. */
  readonly epoch?: number
  /** `committed`: the last Paxos version. `hasLease`: it may answer reads. */
  readonly mon?: { readonly quorum: readonly string[]; readonly election: number; readonly committed: number; readonly hasLease: boolean }
  readonly osd?: { readonly up: boolean; readonly in: boolean }
}

export interface LabPool {
  readonly id: number
  readonly name: string
  readonly pgs: number
  readonly size: number
  readonly minSize: number
}
export interface LabPg {
  /** As `1.a`. */
  readonly id: string
  readonly up: readonly string[]
  readonly acting: readonly string[]
  readonly primary: string | undefined
  /** As its primary has it, such as `active+clean`. `stale`: no primary runs. */
  readonly state: string
  /** On every OSD that lives and has one, member or not. */
  readonly copies: readonly LabCopy[]
}
/** A primary goes from `reset` to `active` in this order, or stops at one of the three after it. The others go from `stray` to `replica`. */
export type LabPhase =
  | 'reset'
  | 'getinfo'
  | 'getlog'
  | 'getmissing'
  | 'waitupthru'
  | 'activating'
  | 'active'
  | 'waitacting'
  | 'incomplete'
  | 'down'
  | 'stray'
  | 'replica'
/** A PG as one OSD sees it. */
export interface LabCopy {
  readonly pg: string
  readonly osd: string
  /** In an erasure-coded pool. */
  readonly shard: number | undefined
  readonly phase: LabPhase
  /** In its own belief: two copies may say so at once. */
  readonly isPrimary: boolean
  /** Of a primary; else empty. */
  readonly state: string
  /** The last entry of its log, as `epoch'number`. */
  readonly version: string
  readonly objects: number
  /** Objects that its log names and that it lacks. */
  readonly missing: number
  readonly isBackfilling: boolean
  /** A primary may answer reads until then, which may have passed. None: it has no lease, or is alone and needs none. */
  readonly leaseUntilMs: number | undefined
  /** A new primary serves nobody until then, because an earlier primary's lease may hold. */
  readonly waitsUntilMs: number | undefined
}

export type LabTopic = 'client' | 'replication' | 'peering' | 'recovery' | 'paxos' | 'map' | 'heartbeat' | 'other'
export interface LabMessage {
  readonly id: number
  readonly from: string
  readonly to: string
  /** As on the wire: `RepOp`. */
  readonly type: string
  readonly topic: LabTopic
  readonly isRoutine: boolean
  /** Its main values in the protocol's words: `1.3 greeting 9'1`. */
  readonly summary: string
  readonly bytes: number
  /** At the frame's step. `held`: by a cut link or a paused receiver. `lost`: its connection ended first. */
  readonly fate: 'flying' | 'held' | 'delivered' | 'lost'
  readonly sentStep: number
  readonly sentMs: number
  /** Once it is delivered or lost. */
  readonly endStep: number | undefined
  readonly endMs: number | undefined
}
export type LabValue = string | number | boolean | readonly LabValue[] | { readonly [field: string]: LabValue }
export interface LabMessageDetail extends LabMessage {
  /** What such a message is for. */
  readonly about: LocalizedText
  /** Decoded, without empty fields. Long lists and bytes are cut short. */
  readonly fields: { readonly [field: string]: LabValue }
}

export interface LabEvent {
  readonly step: number
  readonly timeMs: number
  /** `fault` and `violation`: what a run of `npm run sim` injects, and what its checks find. */
  readonly kind: 'action' | 'process' | 'network' | 'election' | 'map' | 'phase' | 'operation' | 'fault' | 'violation'
  readonly text: LocalizedText
  readonly node?: string
  readonly pg?: string
}

export interface LabOperation {
  readonly id: number
  readonly client: string
  readonly kind: 'write' | 'read' | 'command'
  /** The object, or the words of a command. */
  readonly object: string
  readonly pg: string | undefined
  /** What is written, or has been read. In a run of `npm run sim`: the operation's steps. */
  readonly value: string | undefined
  readonly outcome: 'waiting' | 'done' | 'failed'
  /** As `ENOENT`. */
  readonly error: string | undefined
  readonly startMs: number
  readonly endMs: number | undefined
}

export interface LabVerdict {
  readonly ok: boolean
  /** The command that makes the same run, and what it prints: one line, and what went wrong. */
  readonly command: string
  readonly line: string
  readonly report: string
  readonly traceHash: string
  /** The step of the first violation. */
  readonly failedStep: number | undefined
}

// --- lessons ---

/** A lesson in a menu. `lessonCatalogue` of dashboard/lab/lessons/catalogue.ts lists them, and imports no simulator. */
export interface LessonCard {
  readonly id: LessonId
  readonly title: LocalizedText
  readonly question: LocalizedText
}
/** A lesson is run to its end as it opens, so its chapters are places on the line of steps: `seek` goes to one, `forward` plays up to one. */
export interface LabLesson extends LessonCard {
  /** After a take-over, only those before it. */
  readonly chapters: readonly LabChapter[]
  /** Index of the chapter that the present step is at or leads to; beyond the end, the last. */
  readonly chapter: number
  readonly isTakenOver: boolean
  /** Something to try by oneself afterwards. */
  readonly challenge: LocalizedText
}
export interface LabChapter {
  readonly step: number
  readonly title: LocalizedText
  /** What has happened on the way to `step`, and why. */
  readonly text: LocalizedText
  /** Names of nodes and ids of PGs to look at. */
  readonly focus: readonly string[]
}
